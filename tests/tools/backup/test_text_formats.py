#!/usr/bin/python3
# tier: release
# sanitized: yes
"""test_text_formats.py - docs/develop/import-export.md: JSON Lines and CSV, in and out."""
import csv
import datetime
import io
import json
import os
import re
import resource
import time

import harness
from commands import ABSENT, DONE, REFUSED, USAGE, Ran, answer, environment
from sources import SOURCE

PAGE = os.path.join(SOURCE, "docs/develop/import-export.md")


def json_lines(*records):
    return "".join(json.dumps(record) + "\n" for record in records).encode()


class TextCase(harness.Case):
    options = {"partitions": 2, "value": "64KB"}

    def setUp(self):
        super().setUp()
        self.wipe()

    def wipe(self):
        for partition in range(2):
            for key in self.client.op("keys", partition=partition)["keys"]:
                self.delete(key, self.client.op("get", key=key, fields=True)["context"])

    def run_on(self, *arguments, status=DONE, **more):
        ran = Ran("--node", self.node.client_endpoint, "--timeout", "20000", *arguments, **more)
        self.assertEqual(ran.status, status, ran)
        return ran

    def exported(self):
        return [json.loads(line) for line in self.run_on("export", "--json-lines").out.splitlines()]


class TextFormats(TextCase):
    def test_round_trip(self):
        records = [{"key": "text", "value": ' a,"b"\r\nü\r '}, {"key_base64": "IA==", "value": ""},
                   {"key_base64": "/wA=", "base64": "AP8="}, {"key": "zero", "count": 0},
                   {"key": "escape", "base64": "Gw=="},
                   {"key": "two", "siblings": [{"value": "a"}, {"value": "b"}]},
                   {"key": "all", "value": "", "count": -2**53, "fields": [
                       {"field": "a", "siblings": [{"value": "1"}, {"base64": "/w=="}]},
                       {"field_base64": "/w==", "value": "x", "count": 7}]}]
        records += [{"key": "k%d" % number, "value": "v"} for number in range(70)]
        self.run_on("import", "--json-lines", stdin=json_lines(*records))
        self.expect_values(b"\xff\0", b"\0\xff")
        self.expect_values(b"two", b"a", b"b")
        path = os.path.join(self.node.folder, "dump")
        for form in ("--json-lines", "--csv"):
            self.run_on(form, "export", path)
            self.wipe()
            for _ in range(2):
                self.run_on("import", form, path)
                self.assertCountEqual(self.exported(), records)
        with open(path, newline="", encoding="utf-8") as file:
            values = {row["key"]: row["value"] for row in csv.DictReader(file)}
        self.assertEqual(values["text"], records[0]["value"])

    def test_replaces_only_what_it_names(self):
        self.run_on("import", "--json-lines", stdin=json_lines(
            {"key": "k", "value": "old", "count": 2**53, "fields": {"a": {"x": 0.1}, "b": 2}}))
        ran = self.run_on("import", "--csv", "-", "k",
                          stdin=b"key,field,value,count\nk,,x\nother,,y\nk,b,3\nk,,,-5\nk,,z\n")
        self.assertIn("line 6 repeats a key", ran.err)
        self.assertEqual(self.exported(), [
            {"key": "k", "siblings": [{"value": "x"}, {"value": "z"}], "count": -5,
             "fields": [{"field": "a", "value": '{"x":0.1}'}, {"field": "b", "value": "3"}]}])
        self.run_on("import", "--csv", stdin=b"key,count\nk,%d" % 2**53)
        self.assertEqual(self.get(b"k")["count"], 2**53)
        self.run_on("import", "--csv", "--prefix", "x", stdin=b"key,value\nk,v", status=ABSENT)

    def test_a_count_of_a_binary_export_is_not_called_outdated(self):
        self.run_on("add", "sold")
        self.assertNotIn("newer", self.run_on("import", "-", stdin=self.run_on("export", "-").out).err)

    def test_expiry(self):
        end = int(time.time()) + 86400
        zone = datetime.timezone(datetime.timedelta(hours=-5, minutes=-30))
        ran = self.run_on("import", "--json-lines", stdin=json_lines(
            {"key": "a", "value": "", "ttl": 86400}, {"key": "b", "value": "", "expires": end},
            {"key": "c", "value": "", "expires": str(datetime.datetime.fromtimestamp(end, zone))},
            {"key": "d", "value": "", "expires": "2020-01-01T00:00:00Z"}))
        self.assertEqual(ran.err.splitlines()[-1], "imported 3 keys: 3 values; 1 value had expired")
        self.run_on("import", "--csv", stdin=self.run_on("export", "--csv").out)
        ends = [datetime.datetime.fromisoformat(record["expires"]) for record in self.exported()]
        self.assertEqual([end <= one.timestamp() < end + 300 for one in ends], [True] * 3)

    def test_fields_take_the_expiry_of_their_line_unless_an_export_wrote_it(self):
        end = time.strftime("%Y-%m-%dT%H:%M:%S.250Z", time.gmtime(time.time() + 86400))
        field, count = {"field": "f", "value": "v"}, {"field": "n", "count": 1}
        of_050 = json.dumps({"key": "old", "value": "v", "expires": end, "fields": [field, count]}, separators=(",", ":"))
        self.run_on("import", "--json-lines", stdin=json_lines({"key": "own", "value": "v", "expires": end, "fields": [field]}) + of_050.encode())
        fields = {record["key"]: record["fields"] for record in self.exported()}
        self.assertEqual(fields["old"], [{**field, "ttl": 0}, {**count, "ttl": 0}])
        self.assertIn("expires", fields["own"][0])

    def check_round_trips(self, records):
        self.run_on("import", "--json-lines", stdin=json_lines(*records))
        for form in "--json-lines", "--csv":
            self.assertCountEqual(self.exported(), records)
            text = self.run_on("export", form).out
            self.wipe()
            for _ in range(2):
                self.run_on("import", form, stdin=text)
        self.assertCountEqual(self.exported(), records)

    def test_the_end_of_a_key(self):
        end = time.strftime("%Y-%m-%dT%H:%M:%S.250Z", time.gmtime(time.time() + 86400))
        self.check_round_trips([{"key": str(number), "key_expires": end, **content} for number, content in enumerate([
            {"count": 0}, {"count": 2**60}, {"siblings": [{"value": "a"}, {"value": "b"}]},
            {"value": "v", "fields": [{"field": "f%02d" % field, "value": "v" * 8000, "count": field} for field in range(30)]}])])
        self.wipe()
        ran = self.run_on("import", "--csv", "--key", "id", stdin=b"id,count,key_expires,key_ttl\nold,1,2020-01-01T00:00:00Z,\nnew,1,,3600")
        self.assertIn("1 value had expired", ran.err)
        self.assertEqual([(one["key"], "key_expires" in one) for one in self.exported()], [("new", True)])

    def test_counts_beyond_one_share(self):
        for count in 2**53 + 1, 2**63 - 1, 1 - 2**63, 7, -2**60, 0:
            self.check_round_trips([{"key": "a", "count": count}, {"key": "b", "value": "v", "fields": [{"field": "f", "count": -count}]}])

    def test_the_example_of_the_page(self):
        with open(PAGE, "rb") as file:
            example = re.search(rb"```json\n(.*?)```", file.read(), re.S)[1]
        self.assertIn("5 keys: 6 values, 1 count", self.run_on("import", "--json-lines", stdin=example).err)

    def test_as_spreadsheets_save(self):
        for encoding, delimiter, end, above in (
                ("utf-8-sig", ";", "\r\n", "sep=;\r\n"), ("utf-16", "\t", "\r\n", ""),
                ("utf-16-be", ",", "\r", "Prices\r\r"), ("cp1252", ";", "\r\n", "")):
            value = 'a;b,"c"\t\n' + ("€" if encoding == "cp1252" else "😀x") * 9000
            text = io.StringIO(newline="")
            csv.writer(text, delimiter=delimiter, lineterminator=end).writerows(
                [["Note", "VALUE", "Key", ""], ["", "", "", ""], ["n", value, encoding, ""]])
            data = (above + text.getvalue()).encode(encoding)
            named = ["--encoding", encoding] if encoding == "cp1252" else []
            if named:
                self.assertIn("--encoding", self.run_on("import", "--csv", stdin=data, status=REFUSED).err)
            self.assertIn('"Note" is ignored', self.run_on("import", "--csv", *named, stdin=data).err)
            self.expect_values(encoding.encode(), value.encode())
        self.run_on("import", "--csv", stdin=b'key, value\ntyped, 5" disk')
        self.expect_values(b"typed", b'5" disk')

    def check_bad_lines(self, form, data, numbers):
        for more, status, kept in (([], REFUSED, []), (["--skip-bad"], DONE, ["first", "last"])):
            ran = self.run_on("import", form, *more, stdin=data, status=status)
            self.assertEqual([int(number) for number in re.findall(r", lines? (\d+)", ran.err)], numbers)
            self.assertCountEqual([record["key"] for record in self.exported()], kept)

    def test_bad_json_lines(self):
        bad = [{"key": ""}, {"key": "k" * 1025}, {"key": []}, {"value": None}, {"value": "v" * 65537},
               {"value": None, "base64": "?"}, {"base64": "AA=="}, {"tll": 5}, {"ttl": 1.5},
               {"expires": "2028-02-30T00:00:00Z"}, {"expires": "2028-01-01 00:00:00"}, {"expires": 60},
               {"count": "1.000"}, {"count": 2**63}, {"count": 1e17}, {"siblings": [5]}, {"fields": [{"value": ""}]}]
        data = json_lines(*({"key": "k", "value": "v", **one} for one in [{"key": "first"}, *bad]))
        data += b'[]\n{"key":\n\xff\n\n{"key":"last","value":1}'
        self.check_bad_lines("--json-lines", data, list(range(2, len(bad) + 5)))

    def test_bad_ends_of_keys(self):
        data = b"key,count,ttl,key_ttl,key_expires\nfirst,1\nk,1,60\nk,1,,1.5\nk,1,,,60\nk,1,,60,1800000000\nlast,1,,-1"
        self.check_bad_lines("--csv", data, [3, 4, 5, 6])

    def test_bad_rows(self):
        data = b'key,value\nfirst,"a\nb"\nk,a,b\nk\n,v\nk,"a"b\nlast,v\nk,"open\nk,v\n'
        self.check_bad_lines("--csv", data, [4, 5, 6, 7, 9])

    def test_bad_files(self):
        for data, words in ((b"", "no header"), (b"a,b\n", 'columns "a", "b"'), (b"key,value,Value\n", "twice"),
                            (b"PK\3\4", "workbook"), (self.run_on("export", "-").out, "binary export")):
            self.assertIn(words, self.run_on("import", "--csv", stdin=data, status=REFUSED).err)
        self.assertIn("--csv", self.run_on("import", "-", stdin=b"key,value\n", status=REFUSED).err)
        missing = environment(TMPDIR=os.path.join(self.node.folder, "missing"))
        self.assertIn("TMPDIR", self.run_on("import", "--csv", stdin=b"key,value\nk,v", env=missing, status=REFUSED).err)
        self.run_on("export", "--csv", "/dev/full", status=REFUSED)
        for options in (["--csv", "--json-lines"], ["--csv", "--merge"], ["--skip-bad"]):
            self.run_on("import", "-", *options, status=USAGE)

    def test_a_refusal_of_the_cluster_names_its_line(self):
        data = json_lines({"key": "good", "value": "v"}, {"key": "k", "siblings": [str(n) for n in range(101)]})
        ran = self.run_on("import", "--json-lines", stdin=data, status=REFUSED)
        self.assertIn("line 2: too_many_siblings", ran.err)
        self.expect_values(b"good", b"v")

    def test_json_is_stored_as_written(self):
        values = [b'{"id":12345678901234567890,"price":19.99,"sum":0.30000000000000004}', b"1.10", b"-0", b"1E400",
                  rb'["\u00fc \/",{"a":1,"a":2}]']
        for value in values:
            self.run_on("import", "--json-lines", stdin=b'{"key":12345678901234567890, "value": %s }' % value.replace(b",", b" , "))
            self.expect_values(b"12345678901234567890", value)
        self.run_on("import", "--json-lines", stdin=rb'{"key":"k","count":5e3,"fields":{"a":1.10,"b":"\ud83d\ude00"}}')
        self.assertEqual(self.run_on("get", "k", "--fields").out.decode(), "a\t1.10\nb\t😀\n")
        self.assertEqual(self.run_on("get", "k").out, b"5000\n")
        for value in (b"01", b"1.", b"[1,]", rb'"\ud83d"', '{"base64":"QUü"}'.encode(), b'1,"value":2', b"[" * 100000):
            self.run_on("import", "--json-lines", stdin=b'{"key":"k","value":%s}' % value, status=REFUSED)

    def test_own_columns(self):
        rows = [{"sku": "A1", "count": "007", "Price, in\nEUR": " 1.10"}, {"sku": "A2", "count": "", "Price, in\nEUR": "],"}]
        table = io.StringIO(newline="")
        csv.writer(table).writerows([["Prices"], rows[0], *(row.values() for row in rows)])
        for form, data in (("--csv", table.getvalue().encode()), ("--json-lines", json_lines(*rows)),
                           ("--json-lines", json.dumps(rows).encode()), ("--json-lines", json.dumps(rows, indent=2).encode())):
            self.wipe()
            self.assertRegex(self.run_on("import", form, stdin=data, status=REFUSED).err, r'(?s)"sku", "count".*--key')
            self.assertIn("is ignored", self.run_on("import", form, "--key", "sku", "--value", "count", stdin=data).err)
            self.run_on("import", form, "--key", "sku", "--fields", "--key-prefix", "f:", stdin=data)
            self.run_on("import", form, "--key", "sku", "--json-value", "--key-prefix", "j:", stdin=data)
            self.expect_values(b"A1", b"007")
            self.expect_values(b"A2", b"")
            self.expect_values(b"j:A1", rb'{"count":"007","Price, in\nEUR":" 1.10"}')
            self.assertEqual(self.run_on("get", "f:A1", "--fields").out, b"Price, in\\x0aEUR\t 1.10\ncount\t007\n")
            self.assertIn('"cost"', self.run_on("import", form, "--key", "sku", "--value", "cost", stdin=data, status=REFUSED).err)
        for data, words in ((b"key,a,a\nk,1,2", "twice"), (b"key,a,\nk,1,2", "without a name")):
            self.assertIn(words, self.run_on("import", "--csv", "--fields", stdin=data, status=REFUSED).err)
        self.run_on("import", "--csv", "--fields", "--json-value", status=USAGE)
        self.run_on("import", "-", "--key", "sku", status=USAGE)

    def test_expiry_from_own_columns(self):
        end = int(time.time()) + 3600
        rows = [{"id": "live", "Expires": str(end), "ttl": "3600", "value": "a"}, {"id": "ended", "Expires": str(end - 86400), "ttl": "-1", "value": "b"},
                {"id": "open", "Expires": "", "ttl": "", "value": "c"}]
        table = "\n".join(map(",".join, [rows[0], *(row.values() for row in rows)])).encode()

        def load(*options):
            """Returns the data, whether each key expires in an hour, and the advised options."""
            data, said = self.imported(text, form, "--key", "id", *options)
            ends = {one["key"]: one.get("key_expires") and end <= datetime.datetime.fromisoformat(one["key_expires"]).timestamp() < end + 300
                    for one in self.exported()}
            return data, ends, re.findall(r"--\w+-from \w+", said)

        for form, text in ("--csv", table), ("--json-lines", json_lines(*rows)):
            for layout in ["--value", "value"], ["--fields"], ["--json-value"]:
                data, *rest = load(*layout)
                self.assertEqual(rest, [{"live": None, "ended": None, "open": None}, ["--expires-from expires", "--ttl-from ttl"]])
                self.assertEqual(load(*layout, "--ttl-from", "ttl"), (data, {"live": True, "ended": None, "open": None}, ["--expires-from expires"]))
                del data["ended"]
                self.assertEqual(load(*layout, "--expires-from", "expires"), (data, {"live": True, "open": None}, ["--ttl-from ttl"]))
            self.wipe()
            said = self.run_on("import", form, "--key", "id", "--fields", "--ttl-from", "tll", stdin=text, status=REFUSED).err
            self.assertEqual(('"tll" for --ttl-from' in said, self.exported()), (True, []))
        form, text = "--csv", b"id,count,until\nlive,1,%d\nopen,2,NA" % end
        self.assertEqual(load("--expires-from", "until"), ({"live": 1, "open": 2}, {"live": True, "open": None}, []))

    def test_expiry_times_of_databases(self):
        end = int(time.time()) + 86400
        shown = datetime.datetime.fromtimestamp(end + 19800, datetime.timezone.utc).strftime("%Y-%m-%d %H:%M:%S")
        cells = {"ms": end * 1000, "fraction": f"{end}.25", "local": shown, "null": "NULL", "mysql": "\\N", "empty": "",
                 "mongo": '"{""$date"":%d}"' % (end * 1000)}
        table = ("id,end,note\n" + "".join(f"{key},{cell},\n" for key, cell in cells.items())).encode()
        options = "--csv", "--key", "id", "--fields", "--expires-from", "end"
        said = self.run_on("import", *options, stdin=table, status=REFUSED).err
        self.assertEqual((re.findall(r"line \d+", said), "--time-zone" in said, self.exported()), (["line 4"], True, []))
        self.run_on("import", *options, "--time-zone", "+05:30", stdin=table)
        found = {one["key"]: one for one in self.exported()}
        self.assertEqual(set(found), set(cells))
        for key in "ms", "fraction", "local", "mongo":
            self.assertAlmostEqual(datetime.datetime.fromisoformat(found[key]["key_expires"]).timestamp(), end, delta=300, msg=key)
        self.assertEqual([found[key].get("key_expires") for key in ("null", "mysql", "empty")], [None] * 3)
        self.assertEqual(self.run_on("get", "empty", "--fields").out, b"end\t\nnote\t\n")

    def test_an_empty_cell_removes_the_expiry_time(self):
        for header, layout in (("id,value,end", ["--fields"]), ("id,value,end", ["--value", "value"]), ("id,value,end", ["--json-value"]),
                               ("id,count,end", [])):
            self.wipe()
            for cell, expires in ("3600", True), ("", False):
                self.run_on("import", "--csv", "--key", "id", *layout, "--ttl-from", "end", stdin=f"{header}\nk,1,{cell}\n".encode())
                self.assertEqual(["key_expires" in one for one in self.exported()], [expires], layout)
        self.wipe()
        self.run_on("import", "--csv", "--ttl-from", "end", stdin=b"key,field,value,ttl,end\nk,a,1,,3600\nk,b,2,,\nown,,3,3600,\n")
        self.assertEqual({one["key"]: "key_expires" in one or "expires" in one for one in self.exported()}, {"k": True, "own": True})

    def test_never_removes_the_expiry_time(self):
        for line, options, cells in (("id,name,ttl\nk,anna,%s", ("--key", "id", "--fields", "--ttl-from", "ttl"), ("-1", "0")),
                                     ("key,field,value,key_ttl\nk,a,1,%s", (), ("-1", "0", "infinity"))):
            for never in cells:
                for cell in "3600", never:
                    self.run_on("import", "--csv", *options, stdin=(line % cell).encode())
                    self.assertEqual(["key_expires" in one for one in self.exported()], [cell != never], (line, cell))
        self.run_on("import", "--json-lines", stdin=json_lines({"key": "k", "field": "a", "value": "1", "key_ttl": 3600}))
        self.run_on("import", "--json-lines", stdin=json_lines({"key": "k", "field": "b", "value": "2", "ttl": 600, "key_ttl": -1}))
        ends = {name: "ends" in self.client.op("ttl", key=b"k", field=name) for name in "ab"}
        self.assertEqual(ends, {"a": False, "b": True})

    def test_what_has_expired_still_replaces(self):
        past, future = "2020-01-01T00:00:00Z", int(time.time()) + 3600
        a, b = {"field": "a", "value": "1"}, {"field": "b", "value": "2", "count": 3}
        whole = {"value": "old", "count": 5, "fields": [a, b]}
        cases = {
            "key": ([{"value": "x", "key_expires": past}], None),
            "last row": ([{**a, "key_expires": future}, {"value": "x", "key_expires": past}], None),
            "row without a time": ([{**a, "key_expires": past}, {"value": "x"}], None),
            "renewed": ([{"value": "x", "key_expires": past}, {"value": "y", "key_expires": future}], {"value": "y", "fields": [a, b]}),
            "value": ([{"value": "x", "expires": past}], {"fields": [a, b]}),
            "field": ([{"field": "b", "value": "x", "expires": past}], {**whole, "fields": [a]}),
            "sibling": ([{"value": "y"}, {"value": "x", "expires": past}, a], {"value": "y", "fields": [a, b]}),
            "count": ([{**b, "count": 7, "expires": past}, a], {**whole, "fields": [a, {"field": "b", "count": 7}]})}
        self.run_on("import", "--json-lines", stdin=json_lines(*({"key": key, **whole} for key in cases)))
        rows = json_lines(*({"key": key, **row} for key, (rows, _) in cases.items() for row in rows))
        self.assertIn("deleted 6 of the cluster's keys or fields", self.run_on("import", "--json-lines", stdin=rows).err)
        for _ in range(2):
            found = {one.pop("key"): one for one in self.exported()}
            del found["renewed"]["key_expires"]
            self.assertEqual(found, {key: left for key, (_, left) in cases.items() if left})
            self.run_on("import", "--json-lines", stdin=rows)

    def test_backslash_escapes_are_refused(self):
        data = b"key\tvalue\nfirst\t1\nk\tC:\\new\n"
        for more in (), ("--skip-bad",):
            self.assertRegex(self.run_on("import", "--csv", *more, stdin=data, status=REFUSED).err, "line 3: .*import-export.md.*--keep-backslashes")
        self.assertEqual(self.exported(), [])
        self.run_on("import", "--csv", "--keep-backslashes", stdin=data)
        self.expect_values(b"k", b"C:\\new")

    def test_a_key_in_a_bad_line_is_not_denied(self):
        said = self.run_on("import", "--csv", "--skip-bad", "-", "k", "good", stdin=b"key,value\ngood,1\nk,1,2\n", status=ABSENT).err
        self.assertIn("apart from its bad lines, has no such key: k", said)

    def imported(self, data, *options):
        """The values, and the messages."""
        self.wipe()
        said = self.run_on("import", *options, stdin=data).err
        return {one["key"]: one.get("value", one.get("count", one.get("fields"))) for one in self.exported()}, said

    def test_as_pandas_and_r_write(self):
        for data in (b",sku,name\n0,A1,NA\n", b'"";"sku";"name"\n"1";"A1";NA\n', b",,sku,name\n0,0,A1,NA\n"):
            found, said = self.imported(data, "--csv", "--key", "sku", "--json-value")
            self.assertEqual(found, {"A1": '{"name":"NA"}'})
            self.assertIn("column 1 has no name", said)
        self.assertEqual(self.imported(b'"","key","count","key_ttl"\n"1",NA,1e+05,NA\n', "--csv")[0], {"NA": 100000})
        self.run_on("import", "--csv", stdin=b"key,count\nk,1.23457E+11", status=REFUSED)

    def test_joined_files(self):
        data = "".join('\ufeff"key","value"\r\n%s\r\n' % row for row in ("a,1", "key,value", "b,2")).encode()
        found, said = self.imported(data, "--csv")
        self.assertEqual((found, re.findall(r"line (\d) repeats", said)), ({"a": "1", "key": "value", "b": "2"}, ["3", "5"]))

    def test_stray_quotes_between_tabs(self):
        self.check_bad_lines("--csv", b'key\tvalue\nfirst\t"a\nb"\nk\t"open\nl\tv\nm\t5"\nlast\t5"\n', [4])
        self.assertIn("line 2 has a quote", self.imported(b'key\tvalue\nk\t"open\n\nm\t5"\n', "--csv")[1])

    def test_objects_over_several_lines(self):
        records = [{"key": "a", "value": '}"\\'}, {"key": "b", "value": [{"c": 1}, {}]}]
        for form in ({"indent": 2}, {"indent": 0}, {"separators": (",\r\n ", ":")}):
            data = "\n".join(json.dumps(one, **form) for one in records).encode()
            self.assertEqual(self.imported(data, "--json-lines")[0], {"a": '}"\\', "b": '[{"c":1},{}]'})
        self.wipe()
        self.check_bad_lines("--json-lines", b'{"fields":[\n{"key":"first","value":1}\n{\n"key":"k",\n{\n"key":"last","value":1}\n{\n', [1, 3, 7])

    def test_one_object_of_keys_and_values(self):
        for indent in (None, 2):
            data = json.dumps({"cart": "milk", "count": 5, "u": {"a": [1]}}, indent=indent).encode() + b"\n\n"
            self.assertEqual(self.imported(data, "--json-lines")[0], {"cart": "milk", "count": "5", "u": '{"a":[1]}'})
        self.assertEqual(self.imported(b'{"7":{"a":1}}', "--json-lines", "--fields", "--key-prefix", "u")[0], {"u7": [{"field": "a", "value": "1"}]})
        for data, words in ((b'{"kye":"a","value":1}', "--key"), (b'{"items":[{"key":"a"}],"total":1}', "--key"),
                            (b'{"a":1}\n\n{"b":2}', "line 1: "), (b'{\n"a":1,\n"":2\n}', "line 3, item 2")):
            self.assertIn(words, self.run_on("import", "--json-lines", stdin=data, status=REFUSED).err)

    def test_export_of_a_prefix(self):
        for form in (["-"], ["--csv"], ["--json-lines"]):
            self.imported(b"key,value\na/1,x\na,y\nb/a/,z", "--csv")
            self.assertEqual(self.imported(self.run_on("export", *form, "--prefix", r"a\x2f").out, *form)[0], {"a/1": "x"})

    def test_short_rows(self):
        data = b"key,name,price,\nshort,Milk\n\n,\nfull,Tea,\n"
        for layout in (["--json-value"], ["--fields"], ["--value", "price"]):
            said = self.run_on("import", "--csv", *layout, stdin=data, status=REFUSED).err
            self.assertEqual(re.findall(r"line (\d+).*fewer cells", said), ["2"], said)
        self.run_on("import", "--csv", "--value", "name", stdin=data)
        self.expect_values(b"short", b"Milk")
        self.run_on("import", "--csv", stdin=b"key,value,ttl\nshort,Eggs\n")
        self.expect_values(b"short", b"Eggs")

    def test_bad_arrays(self):
        good = b'{"key":"k","value":1}'
        for data, words in ((b"[%s,5]" % good, "item 2"), (b"[%s,]" % good, "item 2"), (b"[%s," % good, "never closed"),
                            (b"[%s" % good, "never closed"), (b"[%s] x" % good, "line 1")):
            self.assertIn(words, self.run_on("import", "--json-lines", stdin=data, status=REFUSED).err)
        self.assertEqual(self.exported(), [])

    def test_long_records(self):
        long, last = b"x" * (19 << 20), b'{"key":"last","value":1}'
        for form, data in (("--json-lines", b'{"key":"k","value":"%s"}\n%s' % (long, last)),
                           ("--json-lines", b'[{"key":"k","value":"%s"},%s]' % (long, last)),
                           ("--csv", b'key,value\nk,"%s\nk,v"\nlast,1' % long)):
            self.wipe()
            self.assertIn("the limit of a record", self.run_on("import", form, "--skip-bad", stdin=data).err)
            self.assertEqual(self.exported(), [{"key": "last", "value": "1"}])
        many = json_lines({"key": "k", "siblings": [""] * 70000})
        self.assertIn("the limit of a key", self.run_on("import", "--json-lines", stdin=many, status=REFUSED).err)

    def test_an_export_does_not_search_all_versions_for_each_end(self):
        """It compares CPU time, to which other processes add nothing."""
        def cost(**expiry):
            fields = [{"field": "f%d" % i, "siblings": [*map(str, range(40))]} for i in range(1000)]
            self.wipe()
            self.run_on("import", "--json-lines", stdin=json_lines({"key": "k", "fields": fields, **expiry}))
            before = resource.getrusage(resource.RUSAGE_CHILDREN)
            out = self.run_on("export", "--json-lines").out
            after = resource.getrusage(resource.RUSAGE_CHILDREN)
            self.assertEqual(out.count(b'"expires"'), 40000 if expiry else 0)
            return after.ru_utime - before.ru_utime
        self.assertLess(cost(ttl=3600), 5 * cost() + 0.3)

    def test_formulas_stay_text(self):
        records = [{"key": text, "fields": [{"field": text, "value": text}]}
                   for text in ("=1+1", "+49 30", "-2+3", "@a", "\tx", " =1", "＝1", "'=1", "-5")]
        records.append({"key": "bytes", "base64": "+w==", "count": -5})
        self.run_on("import", "--json-lines", stdin=json_lines(*records))
        guarded, raw = self.run_on("export", "--csv").out, self.run_on("export", "--csv", "--raw-cells").out
        cells = {cell for row in csv.reader(io.StringIO(guarded.decode(), newline="")) for cell in row}
        self.assertEqual({cell for cell in cells if re.match(r"\s*[-=+@＝\t]", cell)}, {"-5"})
        self.assertIn(b'"=1+1","=1+1",,"=1+1",,,,,\r\n', raw)
        for data in (guarded, raw):
            self.wipe()
            self.run_on("import", "--csv", stdin=data)
            self.assertCountEqual(self.exported(), records)
        self.assertIn("differ", self.run_on("import", "--csv", stdin=guarded.replace(b"'@a", b"'@b"), status=REFUSED).err)

    def test_field_names_stay_text(self):
        self.run_on("import", "--json-lines", stdin=json_lines({"key": "k", "fields": [
            {"field": "a\x1b[31m", "value": "1"}, {"field": "b\r\n\u202ec", "count": 2}]}))
        printed = [r"a\x1b[31m", r"b\x0d\x0a\xe2\x80\xaec"]
        self.assertEqual(self.run_on("get", "k", "--fields").out.decode(), "%s\t1\n%s\t2\n" % tuple(printed))
        for form in ("--csv", "--json-lines"):
            status, said = answer(self.node, "", "--timeout", "20000", "export", form)
            self.assertEqual(status, DONE, said)
            self.assertNotIn("\u202e", said)
        self.assertEqual(self.run_on("add", "k", "--field", printed[1]).out, b"3\n")
        self.run_on("put", "k", "new", "--field", printed[0])
        self.run_on("delete", "k", "--field", printed[1])
        self.assertEqual(self.exported(), [{"key": "k", "fields": [{"field_base64": "YRtbMzFt", "value": "new"}]}])


if __name__ == "__main__":
    harness.main()

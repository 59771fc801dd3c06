#!/usr/bin/python3
"""check_access.py - `make suite OF=web`: the dashboard names a missing right or password, and works with a keyboard and on a phone.

browser.py has the environment.
"""
import pathlib
import tempfile

import harness
from browser import CLOSED, EDIT, Browser, BrowserCase, focused, in_sight, opened
from certificates import make_pair
from commands import environment
from secure import Secure, new_secret
from web_gateway import TOKEN, Web, free_port, token_file


def password(text):
    return ("fill", "#token", text), ("press", "#token", "Enter"), ("waitForSelector", "#access", {"state": "hidden"})


class Rights(BrowserCase):
    def secure(self):
        cluster = self.enterContext(Secure(1, n=1, r=1, w=1))
        cluster.give(new_secret())
        cluster.up()
        return cluster

    def test_a_missing_password_and_option_are_named(self):
        do = self.browse(self.new_cluster(1).start()[0], more=("--token", token_file(self)))
        do(".stranger a:has-text('Unlock this page')", ("fill", "#token", TOKEN), "#token-form button",
           ("waitForSelector", "#keys-view .spectator:has-text('--operate')"), picture="read-only")

    def test_a_missing_right_is_named(self):
        cluster = self.secure()
        do = self.browse(cluster[0], more=("--token", token_file(self)),
                         env=environment(CARTWHEEL_TOKEN=cluster.must("user", "add", "watcher", "--monitor")))
        do("#keys-tab", ("fill", "#token", TOKEN), "#token-form button", *opened("k")[:2])
        seen = do(("waitForSelector", "#entry-note.bad"), ("waitForSelector", "#keys-note.bad"), texts=["#entry-note", "#keys-note"])
        seen |= do("#cluster-tab", "#prefixes-start", ("fill", "#key", "k"), "#key-form button", picture="no-rights",
                   then={"#busiest": "Not known: the token", "#prefixes-note.bad": "", "#key-note.bad": "", "#users-note": "The users cannot"},
                   texts=["#busiest", "#largest", "#prefixes-note", "#key-note", "#users-note"])
        for selector, [text] in seen.items():
            self.assertRegex(text, "token|user watcher", selector)

    def test_a_token_without_the_right_to_figures(self):
        cluster = self.secure()
        for name, *rights in ("reader", "--read-only"), ("shop", "--prefix", "cart:"):
            do = self.browse(cluster[0], more=("--token", token_file(self)),
                             env=environment(CARTWHEEL_TOKEN=cluster.must("user", "add", name, *rights)))
            do("#keys-tab", *password(TOKEN), "#cluster-tab", ("waitForSelector", "#busiest:has-text(\"operator's token\")"),
               then={"#figures-note": "The token of cartwheel web"})

    def test_a_link_to_replicas_asks_for_the_password(self):
        cluster = self.new_cluster(1).start()
        self.client = self.client_of(cluster[0])
        self.put(b"\xff\3k", b"v")
        do = self.browse(cluster[0], more=("--token", token_file(self)))
        do(("fill", "#key", "k"), "#key-form button", in_sight("#token"), *password(TOKEN), then={"#key-caption": "k database 3"})
        do(("goto", self.web.url + r"#replicas/%5Cxff%5Cx03k"), ("reload",), in_sight("#token"), *password(TOKEN), in_sight("#key-rows"),
           then={"#key-rows td:nth-child(3)": "1 value"})

    def test_a_new_password_keeps_the_draft_with_tls(self):
        cluster = self.secure()
        cluster.must("put", "k", "old")
        folder = self.enterContext(tempfile.TemporaryDirectory(prefix="cartwheel-"))
        certificate, key = make_pair(folder, "web.crt", "web.key")
        file, port = pathlib.Path(token_file(self)), free_port()

        def serve():
            return Web(cluster[0], port=port, env=environment(CARTWHEEL_SECRET=cluster.secret),
                       more=("--operate", "--token", str(file), "--tls-certificate", certificate, "--tls-key", key))
        with serve() as web:
            browser = Browser(web.url)
            self.addCleanup(browser.close)
            browser.look(until={"#health": "Healthy"})
            browser.do("#keys-tab", *password(TOKEN), *opened("k"), EDIT, ("fill", "#edit-value", "draft"))
        file.write_text("new-" + TOKEN)
        with serve():
            browser.do("#edit-save", picture="new-password",
                       then={"#edit-note.bad": "Enter the server's password", "#editor #access-note": "The server's password has changed"})
            browser.do(("fill", "#token", TOKEN), "#token-form button", then={"#access-note": "That is not"})
            browser.do(*password("new-" + TOKEN), focused("#editor"), "#edit-save", CLOSED, then={"#entry pre": "draft"})
            self.assertEqual(cluster.must("get", "k"), "draft")
            browser.do("#cluster-tab", then={"#users-note": "There is none", "#busiest li": ""})
            browser.do("#keys-tab", *opened("k"), "#lock", then={"#access-note": "Enter the password"})
            self.assertNotIn("draft", browser.evaluate("document.body.innerHTML + document.querySelector('#edit-value').value"))


class Handling(BrowserCase):
    def test_the_focus_stays_near(self):
        cluster = self.new_cluster(2, n=2, r=1, w=1).start()
        self.client = self.client_of(cluster[0])
        self.put(b"k", b"v", w=2)
        do = self.unlock(cluster[0], "keys")
        do(focused("#keys-view"), *opened("k"), EDIT, "#edit-cancel", focused("article button"), EDIT, "#edit-save", focused("article"),
           "text=Delete key", ("waitForSelector", "#entry-note:has-text('no value')"), focused("#entry"))
        cluster.kill([cluster[1]])
        cluster.wait_down(cluster[1])
        plan = ("selectOption", "#change", "remove"), ("selectOption", "#member", "node2"), "#plan-send", ("waitForSelector", "#order")
        near = focused("[aria-labelledby=plan-title]")
        do("#members-tab", *plan, "#order-cancel", near, *plan)
        if self.browser.evaluate("document.querySelector('#consent').checkVisibility()"):
            do(("fill", "#consent", "node2"))
        do("#order-send", near)

    def test_a_long_name_leaves_the_figures_on_a_phone(self):
        cluster = self.new_cluster(1, prefix="n" * 47).start()
        self.client = self.client_of(cluster[0])
        self.put(b"k", b"v")
        do = self.browse(cluster[0])
        do(("fill", "#key", "k"), "#key-form button", picture="long-name", then={"#key-rows": "nnn"})
        for width in 360, 800:
            do(("setViewportSize", {"width": width, "height": 6000}), in_sight("#key-rows td, #node-rows [data-label=Keys], #legend button"))
            for x in 5, 100, 200:
                do(("hover", ".plot", {"position": {"x": x, "y": 20}}), in_sight(".tip:not([hidden]) b"))


if __name__ == "__main__":
    harness.main()

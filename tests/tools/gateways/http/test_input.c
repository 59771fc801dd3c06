/*  test_input.c - which parameters, headers and members a request takes (docs/develop/http.md). */
#include "tests/tools/cases.h"
#include "tools/gateways/http/input.h"

typedef struct {
    unsigned on;
    const char *given, *wanted;
} input_case_t;

/*  Notes `!` and the refusal, or else the values. It clears the input. */
static void s_note (input_t *input)
{
    static const char *const texts[] = {"key", "value", "field", "prefix", "quorum", "If-Match"};
    static const char *const numbers[] = {"fields", "ttl", "amount", "r", "w", "timeout"};
    if (input->refusal)
        cases_note ("!%s", input->refusal);
    else {
        EACH_ROW (name, texts)
            if (input_has (input, *name))
                cases_note ("%s=%s ", *name, input_text (input, *name));
        EACH_ROW (name, numbers)
            if (input_has (input, *name))
                cases_note ("%s=%" PRId64 " ", *name, input_number (input, *name, 0));
    }
    input_clear (input);
}

Test (input, parameters)
{
    static const input_case_t cases[] = {
        {ON_GET, "r=2&field=a%2Fb%c3%A9&&fields=1", "field=a/bé fields=1 r=2"},
        {ON_GET, "r=7&timeout=60000&quorum=each", "quorum=each r=7 timeout=60000"},
        {ON_GET, "r=0", "!r must be a whole number from 1 to 7"},
        {ON_GET, "r=8", "!r must be a whole number from 1 to 7"},
        {ON_GET, "r=2x", "!r must be..."},
        {ON_GET, "fields=true", "!fields must be 0 or 1"},
        {ON_GET, "quorum=all", "!quorum must be local or each"},
        {ON_GET, "field=%4", "!field has invalid percent-encoding..."},
        {ON_GET, "field=%zz", "!field has invalid percent-encoding..."},
        {ON_GET, "r=1&r=2", "!r is given twice..."},
        {ON_GET, "r=1&r=1", "r=1"},
        {ON_GET, "ttl=5", "!...\"ttl\"..."},
        {ON_LIST, "w=2&_=17&nocache=1&0.5", ""},
        {ON_PUT, "nocache=1", "!...\"nocache\"..."},
        {ON_PUT, "ttl=315360000&w=3", "ttl=315360000 w=3"},
        {ON_PUT, "ttl=315360001", "!ttl must be..."},
        {ON_PUT, "ttl=", "!ttl must be..."},
        {ON_PUT, "w=&fields=0", ""},
        {ON_DELETE, "field=", "!field must have 1 to 255 bytes"},
        {ON_DELETE, "fields=0", "!...\"fields\"..."},
        {ON_ADD, "amount=-9007199254740992", "amount=-9007199254740992"},
        {ON_ADD, "amount=9007199254740993", "!amount must be..."},
        {ON_ADD, "amount= 5", "amount=5"}, /* `+` arrives as a blank */
        {ON_LIST, "prefix=cart%2F", "prefix=cart/"},
        {ON_INFO | ON_PROBE, "anything=1", ""},
    };
    EACH_ROW (row, cases) {
        input_t input = {.on = row->on};
        for (const char *at = row->given; *at; at += *at == '&') {
            size_t name = strcspn (at, "=&"), both = strcspn (at, "&");
            bytes_t text = {.data = name < both ? (uint8_t *) at + name + 1 : NULL,
                            .size = both - name - (name < both)};
            input_take_parameter (&input, bytes_view (at, name), text);
            at += both;
        }
        s_note (&input);
        cases_expect (row->given, row->wanted);
    }
}

Test (input, headers)
{
    static const input_case_t cases[] = {
        {ON_PUT, "if-match *", "If-Match=*"},
        {ON_ADD, "If-Match *", "!...If-Match..."},
        {ON_ADD, "Idempotency-Key 1", "!...Idempotency-Key..."},
        {ON_GET, "Range bytes=0-1", ""},
        {ON_PUT, "Content-Range bytes", "!...Content-Range..."},
        {ON_PUT, "Content-Encoding Identity", ""},
        {ON_PUT, "Content-Encoding gzip", "!...Content-Encoding..."},
        {ON_PUT, "X-HTTP-Method-Override DELETE", "!...X-HTTP-Method-Override..."},
        {ON_PUT, "X-Forwarded-For proxy", ""},
    };
    EACH_ROW (row, cases) {
        input_t input = {.on = row->on};
        char name[32], text[32];
        sscanf (row->given, "%31s %31s", name, text);
        input_take_header (&input, name, text);
        s_note (&input);
        cases_expect (row->given, row->wanted);
    }
}

static void s_call (const char *text)
{
    static const char *const ops[] = {
        [CW_GET] = "get", [CW_PUT] = "put", [CW_DELETE] = "delete", [CW_ADD] = "add"};
    input_t input = {0};
    json_t *call = cases_load (text);
    cw_op_t op = input_take_call (&input, call);
    if (!input.refusal)
        cases_note ("%s ", ops[op]);
    s_note (&input);
    json_decref (call);
}

Test (input, members_of_a_call)
{
    static const case_t cases[] = {
        {"{'op':'get','key':'k','fields':true,'ttl':null}", "get key=k fields=1"},
        {"{'op':'put','key':{'base64':'aw=='},'value':'v','ttl':5}", "put key=k value=v ttl=5"},
        {"{'op':'add','key':'k','amount':-2,'id':7}", "add key=k amount=-2"},
        {"{'op':'delete','key':'k','field':'f'}", "delete key=k field=f"},
        {"{'op':'delete','key':'k','value':'v'}", "!...\"value\"..."},
        {"{'op':'put','key':'k'}", "!the put has no value"},
        {"{'op':'put','key':'k','value':5}", "!value must be a string..."},
        {"{'op':'get','key':{'base64':'!'}}", "!key must be a string..."},
        {"{'op':'get','key':'k','fields':1}", "!fields must be true or false"},
        {"{'op':'add','key':'k','amount':1.5}", "!amount must be a whole number..."},
        {"{'op':'drop','key':'k'}", "!a call must be..."},
        {"[]", "!a call must be..."},
    };
    CASES_RUN (cases, s_call);
}

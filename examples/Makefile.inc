##  Makefile.inc - small programs that use only ZeroMQ and MessagePack

EXTRA_DIST += \
	%D%/README.md \
	%D%/failover.py \
	%D%/gateways/Cart.java \
	%D%/gateways/cart_http.go \
	%D%/gateways/cart_redis.go \
	%D%/node/package-lock.json \
	%D%/node/package.json \
	%D%/node/req.js \
	%D%/opentelemetry/package-lock.json \
	%D%/opentelemetry/package.json \
	%D%/opentelemetry/spans.js \
	%D%/req.py \
	%D%/sla.py \
	%D%/watch.py \
	%D%/with_token.py

test_programs += %D%/cart
%C%_cart_LDADD = $(CZMQ_LIBS) $(ZMQ_LIBS) $(MSGPACK_LIBS)

##  Makefile.inc - the recipes of docs/redis/redis-libraries.md, in real frameworks, and the programs of examples/gateways/

EXTRA_DIST += \
	%D%/bullmq.mjs.in \
	%D%/check_frameworks.py \
	%D%/check_languages.py \
	%D%/check_network.py \
	%D%/check_sentinel.py \
	%D%/django_shop.py.in \
	%D%/express.mjs.in \
	%D%/flask_limits.py.in \
	%D%/flask_shop.py.in \
	%D%/limits.mjs.in \
	%D%/limits.php.in \
	%D%/mediawiki.sh.in \
	%D%/native.php.in \
	%D%/native.pl.in \
	%D%/nest.mjs.in \
	%D%/predis.php.in \
	%D%/rails_shop.rb.in \
	%D%/sentinel.mjs.in \
	%D%/sentinel.php.in \
	%D%/sentinel.py.in \
	%D%/sentinel.rb.in \
	%D%/shop.php.in \
	%D%/symfony.php.in

# Express comes from npm, into the build folder.
# Debian's Django is too old for asynchronous sessions, so a second one comes from conda-forge.
frameworks-packages:
	@command -v php >/dev/null && command -v ruby >/dev/null && command -v npm >/dev/null && \
	    command -v go >/dev/null && command -v javac >/dev/null || \
	    { echo 'make suite OF=frameworks needs: bash tools/install frameworks' >&2; exit 1; }
	@[ -d frameworks/node_modules/@nestjs/throttler ] || \
	    npm install --silent --no-audit --no-fund --ignore-scripts --prefix frameworks \
	        express@5 express-session@1.19 connect-redis@11 redis@6 ioredis@6 express-rate-limit@8 \
	        rate-limit-redis@6 rate-limiter-flexible@11 redlock@4 redis-semaphore@6 \
	        ratelimiter@3.4 keyv@6 @keyv/redis@6 bullmq@6 passport@0.7 \
	        @nestjs/common@12 @nestjs/core@12 @nestjs/platform-express@12 @nestjs/throttler@6
	@[ -x frameworks/django/bin/python ] || ! command -v micromamba >/dev/null || \
	    micromamba create --yes --quiet --prefix '$(abs_builddir)/frameworks/django' \
	        --override-channels --channel conda-forge 'django>=5.1' django-redis
.PHONY: frameworks-packages

suite.frameworks = NODE_PATH='$(abs_builddir)/frameworks/node_modules' $(watch) $(PYTHON3) -B $(srcdir)/%D%/check_frameworks.py && \
	NODE_PATH='$(abs_builddir)/frameworks/node_modules' $(watch) $(PYTHON3) -B $(srcdir)/%D%/check_network.py && \
	NODE_PATH='$(abs_builddir)/frameworks/node_modules' $(watch) $(PYTHON3) -B $(srcdir)/%D%/check_sentinel.py && \
	$(watch) $(PYTHON3) -B $(srcdir)/%D%/check_languages.py
suite.frameworks.needs = all frameworks-packages last-release

# Everything here also works without make: each target is a line or two.
PLATFORMS ?= linux/amd64 linux/arm64 darwin/amd64 darwin/arm64 windows/amd64 windows/arm64
STACK ?= current
PYTHON_VERSION = $(shell cat .python-version)
MARKS_current = not pretrained
MARKS_pretrained = pretrained
# These run the checkout's Python package, with the binary in CAUCUS_BIN or else a new build.
BINARY = $(if $(CAUCUS_BIN),,build)
CHECKOUT = OMP_NUM_THREADS=1 PYTHONPATH="$(CURDIR)/python" CAUCUS_BIN="$(or $(CAUCUS_BIN),$(CURDIR)/bin/caucus)"
# $(call measure,PACKAGE,TEST) runs a benchmark in its folder, where go test shows what it prints.
measure = go test -C $(1) -tags bench -timeout 1h -run '^$(2)$$'

.PHONY: help up build docs wheel release image test test-all test-python pretrained python-lock lint-python engines scoring growth interop interop-lock simulate fuzz faults many vet lint lint-page images joint owners helps verdicts tail contest peers peers-lock speed bench test-compose

help: ## show this list
	@awk -F ':.*## ' '/^[a-z-]+:.*## /{printf "  %-14s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

up: ## start three nodes in this terminal
	go run ./cmd/caucus up

build: ## build bin/caucus for this machine
	CGO_ENABLED=0 go build -tags nomsgpack -trimpath -ldflags "-s -w -X caucus.Repository=$$(python3 python/tools/binary.py 2>/dev/null)" -o bin/caucus ./cmd/caucus

docs: ## generate the references of the CLI, the settings, the metrics and the Python API in docs/reference
	go test ./cmd/caucus/cli ./node/server -run Reference -update
	python3 python/tools/reference.py

wheel: PLATFORMS = $(shell go env GOOS)/$(shell go env GOARCH)
wheel: release ## build the Python package for this machine into dist

release: ## build the binaries and Python packages for Linux, macOS and Windows into dist, with checksums and licences
	rm -rf dist
	python3 python/tools/release.py $(PLATFORMS)

image: ## after make release, build the container image with the licences: make image [IMAGE=REGISTRY/caucus:TAG]
	docker build --tag caucus:local .
	printf 'FROM caucus:local\nCOPY licenses.txt /\n' | docker build --tag $(or $(IMAGE),caucus:local) --file - dist

test: ## run the quick tests, which need only Go
	go test ./...
	@echo "make test-all also runs the slow tests, and those that need a browser, Python or root."

test-all: build test-python ## run all tests; needs Linux, root, Chromium, Python and more: see CONTRIBUTING.md
	CAUCUS_TEST_BIN="$(CURDIR)/bin" python/tools/stack current go test -tags full -count=1 -timeout 30m ./...

test-python: ## install the Python package and test it; needs uv: make test-python [ONLY=lending] [CAUCUS_UNPINNED=1]
	python/tools/stack $(STACK) uv pip install --quiet --reinstall-package caucus .
	OMP_NUM_THREADS=1 python/tools/stack $(STACK) pytest -p no:cacheprovider --durations=5 -m "$(MARKS_$(STACK))" -k "$(ONLY)"

pretrained: ## run the manual's pretrained networks with real weights; downloads PyTorch, some gigabytes
	$(MAKE) test-python STACK=pretrained

python-lock: ## pin the newest versions for make test-python, pretrained and engines
	for f in python/requirements/*.in; do \
		uv pip compile --quiet --upgrade --universal --python-version $(PYTHON_VERSION) --no-header --no-annotate $$f -o $${f%.in}.txt || exit; \
	done

engines: $(BINARY) ## run the guide's snippets on Dask, Spark and MLflow; needs uv, and Java 25 for Spark: make engines [WITHOUT_SPARK=1]
	$(CHECKOUT) python/tools/stack $(if $(WITHOUT_SPARK),engines,spark) \
		pytest -p no:cacheprovider --durations=3 tests/engines $(if $(WITHOUT_SPARK),-k "not spark")

interop: ## test against real model servers, exporters and clients; needs uv and npm: make interop [ONLY=mlflow] [CAUCUS_UNPINNED=1]
	uv run --no-project --isolated --python $(PYTHON_VERSION) --with-requirements tests/interop/requirements/pytest.txt \
		pytest -p no:cacheprovider tests/interop -k "$(ONLY)"

interop-lock: ## pin the newest versions for make interop: make interop-lock [ONLY=mlflow]
	for f in tests/interop/requirements/$(or $(ONLY),*).in; do \
		uv pip compile --quiet --upgrade --universal --python-version $(PYTHON_VERSION) --no-header --no-annotate $$f -o $${f%.in}.txt || exit; \
	done

simulate: ## search for faults with simulated teams: make simulate [FOR=1h] [SEED=1]
	go test -c -tags simulate -o bin/scenarios.test ./tests/simulation/scenarios
	bin/scenarios.test -test.run TestSearch -for $(or $(FOR),10m) $(if $(SEED),-seed $(SEED))

fuzz: ## run each fuzz target in turn: make fuzz [FOR=5m] [ONLY=FuzzPack]
	@grep -rEo --include='*_test.go' '^func $(or $(ONLY),Fuzz)[A-Za-z]*' . | while IFS=': ' read -r file _ name; do \
		echo "$$name"; \
		go test -run '^$$' -fuzz "^$$name\$$" -fuzztime $(or $(FOR),5m) -fuzzminimizetime 20x "$$(dirname "$$file")" || exit 1; \
	done

faults: ## inject random faults for half an hour: kills, partitions, new addresses; needs Linux and root
	CAUCUS_FAULTS=50 go test -tags full -count=1 -timeout 2h -run TestFaults -v ./tests/e2e

many: ## simulate 250 members, which needs 10 GB; then start 60 and 100 real nodes, and a class of 30, which needs Linux, root and an idle machine
	GOMEMLIMIT=7GiB $(call measure,tests/simulation/laptop,TestMany)
	$(call measure,cluster,TestMany)
	$(call measure,bench/teamsize,TestCPUPerNode)
	CAUCUS_MANY=60 $(call measure,tests/e2e,TestMany)
	CAUCUS_MANY=100 $(call measure,tests/e2e,TestMany)
	$(call measure,tests/e2e,TestClass)

vet: ## check the formatting, and run go vet
	@out=$$(go run mvdan.cc/gofumpt@v0.12.0 -l .); test -z "$$out" || { echo "run gofumpt -w on: $$out"; exit 1; }
	go vet ./...
	go vet -tags full,compose,bench,simulate,images,lint,nomsgpack ./...

lint: vet ## also run staticcheck, build for Windows, check the types on macOS, and check go.mod and the workflows
	go run honnef.co/go/tools/cmd/staticcheck@v0.8.2 -tags full,simulate,nomsgpack ./...
	GOOS=windows CGO_ENABLED=0 go build -gcflags='all=-N -l -dwarf=false' -ldflags='-s -w' ./...
	go run -tags lint ./tests/typecheck darwin
	go mod tidy -diff
	go run github.com/rhysd/actionlint/cmd/actionlint@v1.7.12 -shellcheck= -pyflakes= .github/workflows/*.yml

lint-python: ## check Python with flake8 and mypy; needs uv
	python/tools/stack current .ci/lint-python

lint-page: ## check the JavaScript of the web UI; needs eslint and tsc, as in .ci/packages
	.ci/lint-page

images: ## take the screenshots of the web UI in docs/images again; needs Chromium
	go test -tags full,images -count=1 -run TestImages ./node/server/web

joint: ## measure the ensemble's accuracy when members have different rows: make joint TABLES=FOLDER [FOR=anyone] [LEND=1]
	go run ./bench/joint -for=$(FOR) -lend=$(or $(LEND),0) $(TABLES)

owners: ## compare the ensemble with each owner's model on that owner's rows: make owners TABLES=FOLDER [LEND=1] [SEND=1] [MAIL=1] [ROWS=30] [ALIKE=1] [SWAP=1]
	go run ./bench/owners -lend=$(or $(LEND),0) -send=$(or $(SEND),0) -mail=$(or $(MAIL),0) -rows=$(or $(ROWS),300) -alike=$(or $(ALIKE),0) -swap=$(or $(SWAP),0) $(TABLES)

helps: ## measure when a team helps, for the table in the README: make helps RDATASETS=CLONE
	go run ./bench/owners -helps $(RDATASETS)

verdicts: ## check the verdicts "better" and "worse" against new rows: make verdicts RDATASETS=CLONE
	go run ./bench/owners -verdicts $(RDATASETS)

tail: $(BINARY) ## compare how often a team of notebooks loses, against soft voting and stacking; needs uv: make tail RDATASETS=CLONE [TEAMS=10]
	$(CHECKOUT) python/tools/stack current python bench/tail.py $(RDATASETS) $(or $(TEAMS),10)

contest: build ## compare a competition team of notebooks with stacking joined on the id; needs scikit-learn and pandas: make contest TABLES=FOLDER [WITHOUT_ID=1]
	PYTHONPATH=python CAUCUS_BIN="$(CURDIR)/bin/caucus" python3 bench/contest.py $(TABLES) $(if $(WITHOUT_ID),--without-id)

peers: ## compare with AutoGluon, Flower, stacking and MLServer, and rewrite docs/concepts/comparison.md; needs uv: make peers TABLES="FOLDER..." [ONLY=caucus] [SPLITS=1]
	ONLY="$(ONLY)" SPLITS="$(SPLITS)" bench/peers/run $(TABLES)

peers-lock: ## pin the newest versions for make peers
	for f in bench/peers/requirements/*.in; do \
		uv pip compile --quiet --upgrade --universal --python-version 3.11 --no-header --no-annotate $$f -o $${f%.in}.txt || exit; \
	done

speed: ## the part of make bench that needs no root: throughput, training and batches: make speed [ONLY=TestNoRegression]
	$(call measure,bench,$(or $(ONLY),.*))

scoring: $(BINARY) ## the part of make bench that compares a pack, the CLI and a live team with direct library calls; needs uv: make scoring [ROWS=1000000]
	$(CHECKOUT) python/tools/stack current python bench/scoring.py $(or $(ROWS),1000000)

growth: $(BINARY) ## measure how each job's cost grows with its table; needs Linux and uv: make growth [ONLY="train rows"] [WITH=--help]
	$(CHECKOUT) python/tools/stack current python bench/growth/main.py $(ONLY) $(WITH)

bench: speed scoring many ## print each figure beside its goal; fails on a regression against the previous release
	$(call measure,tests/simulation/laptop,TestAWholeLesson) -v
	$(call measure,tests/e2e,TestLent)

test-compose: ## run docker-compose.yml as a user would (needs Docker with Compose v2)
	go test -tags compose -count=1 -timeout 15m -run TestCompose -v ./tests

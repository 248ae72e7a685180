# Programs compiled ahead of time, and packages of them. Building from source for work on drcm needs none of this: see CONTRIBUTING.md.
#
#   make                    both programs, in artifacts/package/bin
#   make install_root       onto this host; DESTDIR=DIR: below DIR
#   make uninstall_root     takes that away again; configuration, history and logs stay
#   make deb                artifacts/drcm_VERSION_ARCH.deb
#   make rpm                artifacts/drcm-VERSION-1.ARCH.rpm
#   make image              artifacts/drcm*.oci.tar: container images of the daemon and of a witness
#   make repo               artifacts/repo: the packages in artifacts, for apt and dnf (needs apt-utils or dpkg-dev, createrepo-c)
#   make release            artifacts/release: packages, images, components and checksums for ARCHES (amd64 arm64)
#   make clean              forgets what was built for packages
#
# ARCH=arm64 or ARCH=amd64 builds for that processor. Each goal first names the tools that this host lacks for it.
# The version comes from the time of the commit (packaging/release.sh). VERSION=2.1.0 sets another one.

VERSION ?=
# MSBuild would read the variable as the version of the assemblies, which has no room for a date.
unexport VERSION
DESTDIR ?=
ARCH    ?=
export ARCH
ARCHES  ?= amd64 arm64
# Programs for another processor have a folder of their own.
FOREIGN := $(shell ARCH='$(ARCH)'; . packaging/target.sh 2>/dev/null; echo $${CROSS:+-$$ARCH})
OUT     := $(CURDIR)/artifacts/package$(FOREIGN)/
BIN     := $(OUT)bin
LIST    := /usr/share/drcm/installed
# The time in the packages: that of the commit, so that the same programs give the same package.
SOURCE_DATE_EPOCH ?= $(shell packaging/release.sh --time 2>/dev/null)
export SOURCE_DATE_EPOCH := $(SOURCE_DATE_EPOCH)
# Matches the number of any commit. A new package replaces that of another commit, so that drcm_*.deb is one file.
DATED   := *.????????.??????

.PHONY: all needs install_root uninstall_root deb rpm image repo release clean
all: $(BIN)/.built

# .built has the version of the programs, and another version compiles them again.
# Not for install_root alone: it installs what make has built, with whatever VERSION.
ifneq ($(MAKECMDGOALS)$(VERSION),install_root)
ifneq ($(shell cat $(BIN)/.built 2>/dev/null),$(or $(shell packaging/release.sh '$(VERSION)' 2>/dev/null),refused))
.PHONY: $(BIN)/.built
endif
endif

SOURCES := src packaging/Publish.proj packaging/Cross.targets packaging/notices Directory.Build.props Directory.Packages.props global.json
$(BIN)/.built: $(shell find $(SOURCES) -type f -not -path '*/bin/*' -not -path '*/obj/*')
	@packaging/needs.sh $(MAKECMDGOALS)
	@. packaging/target.sh && release=$$(packaging/release.sh '$(VERSION)') && rm -f $@ && \
	    echo "Compiling both programs ahead of time, as $${release%+*}. This takes some minutes." && \
	    dotnet build packaging/Publish.proj -nologo -v quiet \
	        -p:LaunchDir=$(OUT) -p:Runtime=$$RUNTIME -p:Cross=$$CROSS -p:Release=$$release && \
	    echo $$release > $@

# Also when the programs are there. Not for install_root: root may have no SDK in its PATH.
needs:
	@packaging/needs.sh $(MAKECMDGOALS)

install_root: all
	mkdir -p $(DESTDIR)/usr/share/drcm
	packaging/install.sh $(BIN) $(DESTDIR) > $(DESTDIR)$(LIST)
	@echo "Installed. Next: drcm config template, drcm auth init, drcm config check, systemctl enable --now drcm"

uninstall_root:
	@test -r $(DESTDIR)$(LIST) || { echo "nothing was installed by make install_root here"; exit 1; }
	packaging/uninstall.sh $(DESTDIR) < $(DESTDIR)$(LIST)
	rm -f $(DESTDIR)$(LIST)

deb: needs all
	@. packaging/target.sh && rm -f artifacts/drcm_$(DATED)_$$ARCH.deb
	packaging/deb/build.sh $(BIN) $(CURDIR)/artifacts

rpm: needs all
	@. packaging/target.sh && rm -f artifacts/drcm-$(DATED)-1.$$MACHINE.rpm
	packaging/rpm/build.sh $(BIN) $(CURDIR)/artifacts

image: deb
	@. packaging/target.sh && rm -f artifacts/drcm*_$(DATED)_$$ARCH.oci.tar
	. packaging/target.sh && packaging/image/build.sh artifacts/drcm_$$(packaging/version.sh $(BIN))_$$ARCH.deb

repo:
	packaging/repo.sh $(CURDIR)/artifacts $(CURDIR)/artifacts/repo

# The programs name their commit, so they must have nothing else. One processor after the other: each needs all cores.
release:
	@[ ! -e .git ] || { changes=$$(git status --porcelain) && [ -z "$$changes" ]; } || \
	    { echo "drcm: a release is built from a commit. Commit or remove what git status lists" >&2; exit 1; }
	@for arch in $(ARCHES); do ARCH=$$arch packaging/needs.sh deb rpm image release || lacks=1; done; [ -z "$$lacks" ]
	@for arch in $(ARCHES); do $(MAKE) deb rpm image ARCH=$$arch VERSION='$(VERSION)' || exit; done
	@packaging/collect.sh $(CURDIR)/artifacts $(ARCHES)

clean:
	rm -rf $(CURDIR)/artifacts/package $(CURDIR)/artifacts/package-*

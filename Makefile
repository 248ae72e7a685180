# Programs compiled ahead of time, and packages of them. Building from source for work on drcm needs none of this: see CONTRIBUTING.md.
#
#   make                    both programs, in artifacts/package/bin
#   make install_root       onto this host; DESTDIR=DIR: below DIR
#   make uninstall_root     takes that away again; configuration, history and logs stay
#   make deb                artifacts/drcm_VERSION_ARCH.deb
#   make rpm                artifacts/drcm-VERSION.ARCH.rpm
#   make image              artifacts/drcm*.oci.tar: container images of the daemon and of a witness
#   make repo               artifacts/repo: the packages in artifacts, for apt and dnf (needs apt-utils or dpkg-dev, createrepo-c)
#   make clean              forgets what was built for packages
#
# ARCH=arm64 or ARCH=amd64 builds for that processor. Each goal first names the tools that this host lacks for it.

VERSION ?=
DESTDIR ?=
ARCH    ?=
export ARCH
# Programs for another processor have a folder of their own.
FOREIGN := $(shell ARCH='$(ARCH)'; . packaging/target.sh 2>/dev/null; echo $${CROSS:+-$$ARCH})
OUT     := $(CURDIR)/artifacts/package$(FOREIGN)/
BIN     := $(OUT)bin
LIST    := /usr/share/drcm/installed
# The time in the packages: that of the commit, so that the same programs give the same package.
export SOURCE_DATE_EPOCH ?= $(or $(shell git log -1 --format=%ct 2>/dev/null),$(shell date +%s))

.PHONY: all needs install_root uninstall_root deb rpm image repo clean
all: $(BIN)/.built

SOURCES := src packaging/Publish.proj packaging/Cross.targets Directory.Build.props Directory.Packages.props global.json
$(BIN)/.built: $(shell find $(SOURCES) -type f -not -path '*/bin/*' -not -path '*/obj/*')
	@packaging/needs.sh $(MAKECMDGOALS)
	@echo "Compiling both programs ahead of time. This takes some minutes."
	@. packaging/target.sh && dotnet build packaging/Publish.proj -nologo -v quiet \
	    -p:LaunchDir=$(OUT) -p:Runtime=$$RUNTIME -p:Cross=$$CROSS -p:Release=$(VERSION)
	@touch $@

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
	packaging/deb/build.sh $(BIN) $(CURDIR)/artifacts

rpm: needs all
	packaging/rpm/build.sh $(BIN) $(CURDIR)/artifacts

image: deb
	. packaging/target.sh && packaging/image/build.sh artifacts/drcm_$$(packaging/version.sh $(BIN))_$$ARCH.deb

repo:
	packaging/repo.sh $(CURDIR)/artifacts $(CURDIR)/artifacts/repo

clean:
	rm -rf $(CURDIR)/artifacts/package $(CURDIR)/artifacts/package-*

#!/usr/bin/env bash
# version.sh PROGRAMS: what the built programs say of themselves, as package managers order it: 2.0.0-dev comes before 2.0.0.
set -euo pipefail
# shellcheck source-path=SCRIPTDIR source=target.sh
. "$(dirname "$0")/target.sh"
said=$(on_target "$1/drcmd" --version)
said=${said#drcmd }
said=${said%%+*}
echo "${said/-/\~}"

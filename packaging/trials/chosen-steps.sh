# shellcheck shell=bash disable=SC2154
# Takes --steps NAME,... from the arguments of a trial, and sets $chosen. The trial has set $steps and $usage.

chosen=("${steps[@]}")
if [[ ${1-} == --steps ]]; then
    IFS=, read -ra chosen <<<"${2:?$usage}"
    shift 2
fi
for step in "${chosen[@]}"; do
    [[ " ${steps[*]} " == *" $step "* ]] || { echo "there is no step '$step'; $usage" >&2; exit 2; }
done

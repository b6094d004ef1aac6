# bash completion for bell: source <(bell completion bash)
_bell() {
    local word="${COMP_WORDS[COMP_CWORD]#=}" typed at='' option='' given='' offers='' options='' files=''
    COMPREPLY=()
    for typed in "${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
        if [ -n "$option" ]; then [ "$typed" = '=' ] || option=''; continue; fi
        case "$at $typed" in
            *' :'|*' --config'|*' -c'|*' --output'|*' -o'|' channel create --storage'|' channel create --timeout'|' channel list --limit'|' channel list -n'|' publish --app'|' publish --tag') option=$typed ;;
            ' channel'|' channel create'|' channel list'|' publish') at="$at $typed" ;;
            ' help'|"$at -"?*) ;;
            *) given=1 ;;
        esac
    done
    case "$at $option" in
        *' --config'|*' -c') mapfile -t COMPREPLY < <(compgen -f -- "$word") ;;
        *' --output'|*' -o') COMPREPLY=($(compgen -W 'table json wide' -- "$word")) ;;
        ' channel create --storage') COMPREPLY=($(compgen -W 'none latest' -- "$word")) ;;
    esac
    [ -z "$option" ] || return 0
    case "$at" in
        '') offers='channel publish help'; options='--config --output --no-color --help' ;;
        ' channel') offers='create list'; options='--config --output --no-color --help' ;;
        ' channel create') offers=''; options='--storage --timeout --config --output --no-color --help' ;;
        ' channel list') offers=''; options='--limit --config --output --no-color --help' ;;
        ' publish') offers=''; options='--app --tag --important --quiet --config --output --no-color --help'; files=-f ;;
    esac
    if [[ -z $offers || -n $given || $word == -* ]]; then offers=$options; fi
    mapfile -t COMPREPLY < <(compgen $files -W "$offers" -- "$word")
}
complete -o filenames -F _bell bell

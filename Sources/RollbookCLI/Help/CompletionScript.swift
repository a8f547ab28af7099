/// The scripts that make a shell ask `rollbook complete`; where that prints nothing, the shell completes file names.
///
/// The argument parser's own scripts list the options in advance, and so cannot know the flags of a runbook.
enum CompletionScript: String, CaseIterable {
    case bash, zsh, fish

    var text: String {
        switch self {
        case .bash:
            #"""
            _rollbook() {
                local line=${COMP_LINE:0:COMP_POINT} words
                read -ra words <<<"$line"
                [[ $line != *' ' ]] || words+=('')
                mapfile -t COMPREPLY < <("$1" complete -- "${words[@]:1}" 2>/dev/null)
                # bash replaces only what follows the last '=' of a word.
                [[ ${words[-1]} != *=* ]] || COMPREPLY=("${COMPREPLY[@]##*=}")
                [[ ${COMPREPLY[0]-} != *= ]] || compopt -o nospace
            }
            complete -o default -F _rollbook rollbook
            """#
        case .zsh:
            #"""
            #compdef rollbook
            _rollbook() {
                local -a found
                found=(${(f)"$(${words[1]} complete -- "${(@)words[2,CURRENT]}" 2>/dev/null)"})
                (( $#found )) || { _files; return }
                compadd -S '' -- ${(M)found:#*=}
                compadd -- ${found:#*=}
            }
            if [[ $funcstack[1] == _rollbook ]]; then _rollbook "$@"; else compdef _rollbook rollbook; fi
            """#
        case .fish:
            #"""
            function __rollbook_complete
                set -l words (commandline -opc)
                set -l word (commandline -ct)
                set -l found (command $words[1] complete -- $words[2..] "$word" 2>/dev/null)
                if set -q found[1]
                    printf '%s\n' $found
                else
                    __fish_complete_path "$word"
                end
            end
            complete -c 'rollbook' -f -a '(__rollbook_complete)'
            """#
        }
    }
}

/// Completion for the shells of Macs and of many Linux users. Both first find out which command is typed, as the script
/// for bash does, and then offer what it takes, with a word on each.
extension Grammar {
    // MARK: zsh

    /// A script for zsh: a file `_PROGRAM` in a directory of `$fpath`, or `source <(PROGRAM completion zsh)`.
    package func zshCompletion() -> String {
        let offers: [String] = places.map { place in
            let all: [(String, String)] = (place.options + globals).map { ("--" + $0.name, $0.help) }
            return "        '\(place.key)') offers=(\(zshOffers(place.words))); "
                + "flags=(\(zshOffers(all + [("--help", "Show help.")])))\(place.takesFiles ? "; files=1" : "") ;;\n"
        }
        return """
            #compdef \(program)
            # zsh completion for \(program): source <(\(program) completion zsh), behind compinit
            _\(program)() {
                local -a offers flags
                local typed at='' option='' given='' files=''
                for typed in "${(@)words[2,CURRENT-1]}"; do
            \(step)
                done
                if [[ $PREFIX == --*=* ]]; then option=${PREFIX%%=*}; compset -P 1 '*='; fi
            \(valueCases(words: { "compadd -- \($0)" }, files: "_files"))
                case "$at" in
            \(offers.joined())    esac
                if [[ -n $offers && -z $given && $PREFIX != -* ]]; then _describe word offers; return; fi
                _describe -o option flags
                [ -z "$files" ] || _files
            }
            if [ "$funcstack[1]" = "_\(program)" ]; then _\(program) "$@"; else compdef _\(program) \(program); fi

            """
    }

    private func zshOffers(_ offers: [(String, String)]) -> String {
        offers.map { "'\($0):\(Self.quotable($1).replacing(":", with: "\\:"))'" }.joined(separator: " ")
    }

    // MARK: fish

    /// A script for fish: `PROGRAM completion fish | source`.
    package func fishCompletion() -> String {
        let twoWords = commands.filter { $0.words.count == 2 }.map { "'\($0.name)'" }.joined(separator: " ")
        let valued: [CommandOption] = (globals + commands.flatMap(\.options)).filter { $0.kind != .flag }
        var text = """
            # fish completion for \(program): \(program) completion fish | source
            function __\(program)_typed
                set -l typed
                set -l skips 0
                for word in (commandline -opc)[2..-1]
                    if test $skips = 1
                        set skips 0
                    else if contains -- $word \(Set(valued.flatMap(\.spellings)).sorted().joined(separator: " "))
                        set skips 1
                    else if not string match -q -- '-*' $word
                        set typed $typed $word
                    end
                end
                string join ' ' -- $typed
            end
            function __\(program)_at
                test "$(__\(program)_typed)" = "$argv[1]"
            end
            function __\(program)_in
                set -l typed (string split ' ' -- (__\(program)_typed))
                set -l command "$typed[1] $typed[2]"
                contains -- $command \(twoWords); or set command $typed[1]
                test "$command" = "$argv[1]"
            end
            complete -c \(program) -f

            """
        for place in places {
            for (word, help) in place.words { text += fishLine("__\(program)_at '\(place.name)'", "-a \(word)", help) }
        }
        for option in globals + [.flag("help", "Show help.")] { text += fishOption("", option) }
        for command in commands {
            let condition = "__\(program)_in '\(command.name)'"
            for option in command.options { text += fishOption(condition, option) }
            if command.arguments.contains(where: \.isPath) { text += "complete -c \(program) -n \"\(condition)\" -F\n" }
        }
        return text
    }

    private func fishOption(_ condition: String, _ option: CommandOption) -> String {
        var take: String
        switch option.kind {
        case .flag: take = ""
        case .word(let words): take = " -x -a '\(words.joined(separator: " "))'"
        case .path: take = " -r -F"
        default: take = " -x"
        }
        if let short = option.short { take = " -s \(short)" + take }
        return fishLine(condition, "-l \(option.name)\(take)", option.help)
    }

    private func fishLine(_ condition: String, _ offer: String, _ help: String) -> String {
        let when = condition.isEmpty ? "" : " -n \"\(condition)\""
        return "complete -c \(program)\(when) \(offer) -d '\(Self.quotable(help))'\n"
    }

    // MARK: Both

    /// What the help says, without what would end a quoted text.
    private static func quotable(_ text: String) -> String {
        text.filter { $0 != "'" && $0 != "\\" && $0 != "`" && $0 != "\"" }
    }
}

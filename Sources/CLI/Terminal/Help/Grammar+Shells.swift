/// Completion for the shells of Macs and of many Linux users. Both first find out which command is typed, as the script
/// for bash does, and then offer what it takes, with a word on each.
extension Grammar {
    // MARK: zsh

    /// A script for zsh: a file `_PROGRAM` in a directory of `$fpath`, or `source <(PROGRAM completion zsh)`.
    public func zshCompletion() -> String {
        """
        #compdef \(program)
        # zsh completion for \(program): source <(\(program) completion zsh), behind compinit
        _\(program)() {
            local -a typed offers
            local word skips=0
            for word in "${(@)words[2,CURRENT-1]}"; do
                if (( skips )); then skips=0; continue; fi
                case "$word" in
                    (\(valueOptions)) skips=1 ;;
                    (-*) ;;
                    (*) typed+=("$word") ;;
                esac
            done
            case "${words[CURRENT-1]}" in
        \(zshValues)    esac
            if (( ! ${#typed} )); then
                offers=(\(zshOffers(firstWords.map { ($0, summary(ofFirst: $0)) })))
                _describe command offers
                offers=(\(zshOffers(offers(globals))))
                _describe -o option offers
                return
            fi
            case "${typed[1]}" in
        \(zshNouns)    esac
            case "${typed[1]} ${typed[2]}" in
        \(zshCommands)    esac
        }
        if [ "$funcstack[1]" = "_\(program)" ]; then _\(program) "$@"; else compdef _\(program) \(program); fi

        """
    }

    private var zshValues: String {
        values.map { spellings, kind in
            let action: String
            switch kind {
            case .word(let words): action = "compadd -- \(words.joined(separator: " "))"
            case .path: action = "_files"
            default: action = ":"
            }
            return "        (\(spellings.joined(separator: "|"))) \(action); return ;;\n"
        }.joined()
    }

    private var zshNouns: String {
        firstWords.filter { !commands(under: $0).isEmpty }.map { noun in
            let verbs = commands(under: noun).map { ($0.words[1], $0.summary) }
            return "        (\(noun)) if (( ${#typed} == 1 )); then offers=(\(zshOffers(verbs))); "
                + "_describe command offers; fi ;;\n"
        }.joined()
    }

    private var zshCommands: String {
        longestFirst.map { command in
            let pattern = command.words.count == 1 ? "\(command.name)\\ *" : "\(command.words.joined(separator: "\\ "))"
            let files = command.arguments.contains { $0.isPath } ? "; _files" : ""
            return "        (\(pattern)) offers=(\(zshOffers(offers(command.options + globals)))); "
                + "_describe -o option offers\(files) ;;\n"
        }.joined()
    }

    private func zshOffers(_ offers: [(String, String)]) -> String {
        offers.map { "'\($0):\(Self.quotable($1).replacing(":", with: "\\:"))'" }.joined(separator: " ")
    }

    // MARK: fish

    /// A script for fish: `PROGRAM completion fish | source`.
    public func fishCompletion() -> String {
        let twoWords = commands.filter { $0.words.count == 2 }.map { "'\($0.name)'" }.joined(separator: " ")
        var text = """
            # fish completion for \(program): \(program) completion fish | source
            function __\(program)_typed
                set -l typed
                set -l skips 0
                for word in (commandline -opc)[2..-1]
                    if test $skips = 1
                        set skips 0
                    else if contains -- $word \(valueOptions.split(separator: "|").joined(separator: " "))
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
        for word in firstWords {
            text += fishLine("__\(program)_at ''", "-a \(word)", summary(ofFirst: word))
            for command in commands(under: word) {
                text += fishLine("__\(program)_at \(word)", "-a \(command.words[1])", command.summary)
            }
        }
        for option in globals { text += fishOption("", option) }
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

    private func summary(ofFirst word: String) -> String {
        command(word)?.summary ?? commands(under: word).map { $0.words[1] }.joined(separator: ", ")
    }

    private func offers(_ options: [CommandOption]) -> [(String, String)] {
        options.map { ("--" + $0.name, $0.help) } + [("--help", "Show help.")]
    }

    /// Commands of two words come before the one that they begin with.
    private var longestFirst: [Command] {
        commands.filter { $0.words.count == 2 } + commands.filter { $0.words.count == 1 }
    }

    /// Options that take a value, by their first kind: the same name means the same nearly everywhere.
    private var values: [(spellings: [String], kind: CommandOption.Kind)] {
        var seen: Set<String> = []
        return allOptions.filter { $0.kind != .flag }.compactMap { option in
            let fresh = spellings(option).filter { seen.insert($0).inserted }
            return fresh.isEmpty ? nil : (fresh, option.kind)
        }
    }
}

/// What completion offers, and the script for bash.
extension Grammar {
    /// What may follow some words of a command line.
    struct Place {
        /// A command, a noun, or empty at the beginning.
        let name: String
        /// Subcommands, or the words of the first argument.
        let words: [(word: String, help: String)]
        let options: [CommandOption]
        let takesFiles: Bool

        /// The place as the scripts' variable `at` holds it.
        var key: String { name.isEmpty ? "" : " " + name }
    }

    var places: [Place] {
        let beginnings: [(word: String, help: String)] = firstWords.map { word in
            (word, command(word)?.summary ?? commands(under: word).map { $0.words[1] }.joined(separator: ", "))
        }
        let names: [String] = firstWords.filter { command($0) == nil } + commands.map(\.name)
        return [Place(name: "", words: beginnings + [("help", "Show help.")], options: [], takesFiles: false)]
            + names.map { name in
                let arguments: [CommandArgument] = command(name)?.arguments ?? []
                let verbs: [(word: String, help: String)] = commands(under: name).map { ($0.words[1], $0.summary) }
                return Place(
                    name: name, words: verbs + (arguments.first?.words ?? []).map { ($0, "") },
                    options: command(name)?.options ?? [], takesFiles: arguments.contains(where: \.isPath))
            }
    }

    /// A script for bash: `source <(carillon completion bash)`.
    package func bashCompletion() -> String {
        let offers: [String] = places.map { place in
            let options: [String] = (place.options + globals).map { "--" + $0.name } + ["--help"]
            return "        '\(place.key)') offers='\(place.words.map(\.word).joined(separator: " "))'; "
                + "options='\(options.joined(separator: " "))'\(place.takesFiles ? "; files=-f" : "") ;;\n"
        }
        let values: String = valueCases(
            words: { "COMPREPLY=($(compgen -W '\($0)' -- \"$word\"))" },
            files: "mapfile -t COMPREPLY < <(compgen -f -- \"$word\")")
        return """
            # bash completion for \(program): source <(\(program) completion bash)
            _\(program)() {
                local word="${COMP_WORDS[COMP_CWORD]#=}" typed at='' option='' given='' offers='' options='' files=''
                COMPREPLY=()
                for typed in "${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
            \(step)
                done
            \(values)
                case "$at" in
            \(offers.joined())    esac
                if [[ -z $offers || -n $given || $word == -* ]]; then offers=$options; fi
                mapfile -t COMPREPLY < <(compgen $files -W "$offers" -- "$word")
            }
            complete -o filenames -F _\(program) \(program)

            """
    }

    /// For bash and zsh: takes the word `typed`, and keeps the place in `at`, an option that awaits its value in
    /// `option`, and whether an argument was given in `given`. Bash makes `=` and `:` words of their own.
    var step: String {
        """
                if [ -n "$option" ]; then [ "$typed" = '=' ] || option=''; continue; fi
                case "$at $typed" in
                    *' :'|\(valueOptions.map(\.pattern).joined(separator: "|"))) option=$typed ;;
                    \(places.dropFirst().map { "'\($0.key)'" }.joined(separator: "|"))) at="$at $typed" ;;
                    ' help'|"$at -"?*) ;;
                    *) given=1 ;;
                esac
        """
    }

    /// For bash and zsh: completes the value of `option` and returns, if there is such an option.
    func valueCases(words: (String) -> String, files: String) -> String {
        var cases: String = ""
        for (pattern, kind) in valueOptions {
            if case .word(let all) = kind { cases += "        \(pattern)) \(words(all.joined(separator: " "))) ;;\n" }
            if kind == .path { cases += "        \(pattern)) \(files) ;;\n" }
        }
        return "    case \"$at $option\" in\n\(cases)    esac\n    [ -z \"$option\" ] || return 0"
    }

    /// The options that take a value, by place, because one name may mean different things in two commands.
    private var valueOptions: [(pattern: String, kind: CommandOption.Kind)] {
        ([("*'", globals)] + places.map { ("'" + $0.key, $0.options) }).flatMap { start, options in
            options.filter { $0.kind != .flag }.map { option in
                (option.spellings.map { "\(start) \($0)'" }.joined(separator: "|"), option.kind)
            }
        }
    }
}

extension CommandOption {
    var spellings: [String] { ["--" + name] + (short.map { ["-\($0)"] } ?? []) }
}

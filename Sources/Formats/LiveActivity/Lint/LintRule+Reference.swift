import Codes

extension LintRule {
    /// The text of Docs/Reference/Lint.md, generated from the rules so that the two cannot disagree.
    public static var reference: String {
        var text = opening
        for rule in all {
            text += "\n### `\(rule.code.slug)`\n\n"
            text += "`\(rule.code.id)`, \(rule.severity.name)\(rule.needText).\n\(rule.code.meaning)\n"
            text += "\(rule.code.action)\n"
            if let example = rule.shownExample { text += "\n```\(rule.language)\n\(example)\n```\n" }
        }
        return text
    }

    private var needText: String {
        switch need {
        case .nothing: ""
        case .schema: "; needs `--schema`"
        case .history(let history): history.attributesBytes > 0 ? "" : "; needs `--last-timestamp` or `--sequence`"
        case .headers: "; needs `--header`"
        }
    }

    private var language: String { need == .headers ? "" : "json" }

    /// The example to print in Docs/Reference/Lint.md. Nil if it is empty, or has anything but printable ASCII and
    /// newlines.
    private var shownExample: String? {
        let isText = example.utf8.allSatisfy { $0 == 0x0A || (0x20...0x7E).contains($0) }
        return example.isEmpty || !isText ? nil : example
    }

    private static let opening = """
        # Lint rules

        APNs accepts many payloads that the device then drops silently. `carillon lint` finds them, and a node
        applies the same rules when you publish. [APNs](../APNs.md), sections 3 to 5, gives the reasons.

        | Severity | Meaning | `carillon lint` exit status | Node |
        |---|---|---|---|
        | error | APNs rejects the push or the device drops it | 65 | rejects the event |
        | warning | Valid, but probably a mistake | 0; 65 with `--strict` | accepts it and returns the warning |
        | info | Valid and harmless | 0 | accepts it |

        ```
        carillon schema MatchAttributes.swift > schema.json
        carillon lint --kind broadcast --publish --schema schema.json goal.json
        ```

        `--kind` is the destination: an update token (`device`), a push-to-start token (`start`) or a channel
        (`broadcast`). Use `--publish` for payloads that Carillon sends. It skips the `timestamp-*` rules, because
        the node sets `aps.timestamp`, and it reads UTF-8 or UTF-16 with a byte order mark. Findings are printed
        as `file:line:column: severity: message`.

        On a Mac, use the container or a node:

        ```
        docker build -f Deploy/Dockerfile -t carillon .
        docker run --rm -i carillon lint --kind broadcast --publish - < goal.json
        docker run --rm -v "$PWD:/here:ro" -w /here carillon schema MatchAttributes.swift > schema.json
        curl -H "Authorization: Bearer $TOKEN" --json @goal.json \\
             http://127.0.0.1:7781/v1/apps/cricket/channels/match%2F7/lint
        ```

        Custom keys outside `aps` and `aps.interruption-level` are always allowed. A start may also carry
        `aps.sound`, `aps.badge` and the other keys of an ordinary notification, for its fallback.

        ## Schemas

        The device decodes `content-state` and `attributes` with a default `JSONDecoder`. A schema describes what
        decodes. A node uses the app's `schema_file`, and `attributes_types` selects the type for each event. If
        that leaves several types, an update or end that fits none is accepted with the warning `fits-no-type`.

        `carillon lint` reports every `schema-unknown-key`. A node reports only a key that differs from a property in
        case, `_` or `-`, because another version of the app may read any other. `schema-date-in-number` needs a value
        within a year of now, and either a fraction or a name that suggests a time, such as `endDate` or `startedAt`.

        ```json
        \(exampleSchema)
        ```

        | Shape | Swift type |
        |---|---|
        | `"Int"` `"Int8"`…`"UInt32"` `"UInt"` `"Double"` `"Float"` `"Float16"` | the type of that name |
        | `"Bool"` `"String"` `"Date"` `"URL"` `"UUID"` `"Data"` `"Duration"` | the type of that name |
        | `"T?"` `"[T]"` `"ClosedRange<Date>"` | as in Swift |
        | `"[K: T]"` | an object if K is String or Int, otherwise an array of alternating keys and values |
        | `"Any"` `"Any?"` | unchecked; with `?` the key may be absent |
        | `{"enum": ["a", "b"]}` `{"enum": [0, 1]}` | an enum with these raw values |
        | `{"cases": {"idle": {}, "moving": {"km": "Double"}}}` | any other enum; unlabeled values are `_0`, `_1` |
        | `{"struct": {"name": "String"}}` | a nested struct or class |
        | `{"array": SHAPE}` `{"dictionary": {"key": SHAPE, "value": SHAPE}}` | a collection of any shape |
        | `{"pairs": {"key": SHAPE, "value": SHAPE}}` | a dictionary that is always an alternating array |
        | `{"enum?": …}` `{"struct?": …}` and so on | the optional form |

        If `ContentState` is not a struct, `contentState` is `{}` and `contentStateShape` holds its shape; likewise
        `attributesShape`.

        ## Generating a schema

        `carillon schema` reads structs, classes, enums, generics, type aliases, extensions, `CodingKeys`,
        `RawRepresentable` and `OptionSet` types, and conformances through protocols. As in Swift, a `var` with a
        default value is still required, and a `let` with a value is not decoded.

        It reads source text and does not compile it. Pass every file that declares or extends the types: it cannot
        see an `init(from:)` in a file that you leave out. It is tested against `JSONDecoder` on Linux, not on iOS.

        ### Unchecked parts

        These parts get a `source-unchecked` warning, and the rest of the type is still checked. `--strict` makes
        the command exit with status 65 on a warning. You can replace any `"Any"` in the schema by hand.

        | Part | What is checked |
        |---|---|
        | A type that the files do not declare | Nothing. Pass its file. |
        | A custom `init(from:)` | Unconditional `decode` and `decodeIfPresent` calls on one keyed container |
        | A custom `init(rawValue:)` in an enum, or floating-point raw values | The raw type |
        | A decoder from a protocol extension, macro, property wrapper or container overload | Nothing |
        | A property under a condition such as `#if DEBUG` | Nothing. Platform conditions are evaluated for iOS. |
        | An initial value of unclear type, as in `var a = f()` | Nothing. Add a type annotation. |
        | A recursive type | The first level |
        | A dictionary with `CodingKeyRepresentable` keys | The values |
        | A type that adopts an undeclared protocol | A struct with several properties is checked as synthesized. |

        ## Rules

        The examples use the schema above and the time 1790000000 (2026-09-21T14:13:20Z).

        """
}

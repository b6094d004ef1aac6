internal import Codes
internal import Loops

/// Reads sections from the TOML tree and the environment, and collects all errors instead of stopping at the first.
///
/// An environment variable overrides the file. An invalid value is reported and leaves the default in place, so `read`
/// always returns a complete section.
struct SettingsReader {
    /// An error and the position by which it is sorted.
    private struct Problem {
        var position: SourcePosition
        var fault: Fault
    }

    private let file: String
    private let extraOrigin: String
    private let directory: String
    private let environment: [String: String]
    private var problems: [Problem] = []
    /// Warnings in the order found.
    private(set) var warnings: [Fault] = []
    /// For each setting read so far, maps the environment variable that can override it to the setting's name.
    private var variables: [String: String] = [:]
    /// The file position or environment variable from which each setting and section came, by its dotted name. Checks
    /// that compare several settings report their errors there.
    private var origins: [String: (place: String, position: SourcePosition)] = [:]
    /// The dotted names of the settings whose value was invalid.
    private var rejected: Set<String> = []
    /// What is stray in the values of the file, by their dotted names.
    private var strays: [String: StrayText] = [:]

    init(file: String, extraOrigin: String, environment: [String: String]) {
        self.file = file
        self.extraOrigin = extraOrigin
        directory = file.lastIndex(of: "/").map { String(file[...$0]) } ?? ""
        // An env file saved on Windows, or a secret created with echo, leaves a line ending on the value.
        self.environment = environment.mapValues { $0.last?.isNewline == true ? String($0.dropLast()) : $0 }
    }

    /// All errors so far, sorted by their position in the file. Errors in environment variables come last.
    var faults: [Fault] {
        // The sort must be stable, because several errors can have the same position.
        problems.enumerated().sorted { left, right in
            let a = left.element.position
            let b = right.element.position
            return (a.line, a.column, UInt32(left.offset)) < (b.line, b.column, UInt32(right.offset))
        }.map(\.element.fault)
    }

    /// Reads one section. An absent section gets its defaults; environment overrides apply in either case.
    mutating func read<Section: SettingsSection>(
        _ path: String, _ entry: TomlEntry?, base: Section, fields: [Field<Section>] = Section.fields
    ) -> Section {
        var section = base
        if let entry { origins[path] = (place(entry.keyPosition), entry.keyPosition) }
        let entries = table(path, entry)
        refuseUnknown(entries, in: path, known: fields.map(\.name))
        for field in fields {
            read(field, path, entries.first { $0.key == field.name }, sectionIsThere: entry != nil, into: &section)
        }
        return section
    }

    /// Reads all sections `[path.NAME]`, and returns them sorted by name.
    mutating func readAll<Section: NamedSection>(_ path: String, _ entry: TomlEntry?) -> [Section] {
        var sections: [Section] = []
        for named in table(path, entry) {
            if rejectSecret(in: named.key, named.keyPosition) { continue }
            guard TextForm.isName(named.key) else {
                report(.badValue, "'\(named.key)' is not \(TextForm.name.description)", named.keyPosition)
                continue
            }
            guard named.node.table != nil else {
                report(.unknownSetting, "[\(path)] needs a name: write [\(path).NAME]", named.keyPosition)
                continue
            }
            var base = Section()
            base.name = named.key
            sections.append(read("\(path).\(named.key)", named, base: base))
        }
        return sections.sorted { $0.name < $1.name }
    }

    /// Returns the entries of the section `[path]`; empty if it is absent. Reports an error if `entry` is not a table.
    mutating func table(_ path: String, _ entry: TomlEntry?) -> [TomlEntry] {
        guard let entry else { return [] }
        if let entries = entry.node.table { return entries }
        report(.wrongType, "expected the section [\(path)], found \(entry.node.typeName)", entry.node.position)
        return []
    }

    /// Reports every entry that is not among the known keys.
    mutating func refuseUnknown(_ entries: [TomlEntry], in path: String, known: [String]) {
        for entry in entries where !known.contains(entry.key) {
            if rejectSecret(in: entry.key, entry.keyPosition) { continue }
            if case .string(let text) = entry.node.value, rejectSecret(in: text, entry.keyPosition) { continue }
            let what = entry.node.table == nil ? "key '\(entry.key)'" : "section '\(entry.key)'"
            let section = path.isEmpty ? "" : " in [\(path)]"
            var guess = Suggestion.phrase(for: entry.key, among: known)
            if let home = SectionDescription.home(of: entry.key), entry.node.table == nil {
                guess = "; it belongs to [\(home)]"
            }
            report(.unknownSetting, "unknown \(what)\(section)\(guess)", entry.keyPosition)
        }
    }

    /// Reads the secret setting `key` from its environment variable, since the file holds no secrets. Returns nil if
    /// the variable is unset or empty.
    mutating func secret(_ key: String) -> Secret? {
        let variable: String = Variables.name(of: key)
        variables[variable] = key
        guard let text = environment[variable], !text.isEmpty else { return nil }
        let secret = Secret(text, origin: "environment variable \(variable)")
        if Quotes.inside(text) != nil {
            let detail: String = "the value is in quotes, which are never removed from a secret; set it without them"
            warnings.append(Fault(.badValue, detail, at: secret.description))
        }
        return secret
    }

    /// The name of the node that `[this_node]` configures, from `CARILLON_NAME`. Returns nil if that is unset, and
    /// also, after reporting an error, if it is invalid.
    mutating func nodeName() -> String? {
        variables["CARILLON_NAME"] = "this_node"
        guard let name = environment["CARILLON_NAME"], !name.isEmpty else { return nil }
        if TextForm.isNodeName(name) { return name }
        let rule = "up to 63 characters (a-z, 0-9, -, _) and start with a letter"
        strays["this_node"] = StrayText(in: name)
        report(.badValue, "the node name in --name or CARILLON_NAME must have \(rule)", at: "this_node")
        return nil
    }

    /// The first of these environment variables that is set and not empty.
    func firstVariable(of names: [String]) -> (name: String, value: String)? {
        names.map { (name: $0, value: environment[$0] ?? "") }.first { !$0.value.isEmpty }
    }

    /// Whether the key's value was already reported as invalid.
    func hasRejected(_ key: String) -> Bool { rejected.contains(key) }

    private mutating func rejectSecret(in text: String, _ position: SourcePosition) -> Bool {
        guard let kind = SecretKind(in: text) else { return false }
        problems.append(Problem(position: position, fault: kind.misplaced(at: place(position))))
        return true
    }

    private mutating func read<Section>(
        _ field: Field<Section>, _ path: String, _ entry: TomlEntry?, sectionIsThere: Bool, into section: inout Section
    ) {
        let key = "\(path).\(field.name)"
        let variable = Variables.name(of: key)
        if let other = variables[variable] {
            let position = origins[path]?.position ?? SourcePosition()
            report(.conflictingSettings, "\(key) and \(other) would share the variable \(variable)", position)
        }
        variables[variable] = key
        if let text = environment[variable], !isLeftBlank(text, field, path) {
            origins[key] = ("environment variable \(variable)", SourcePosition(line: .max))
            store(check(variable: text, field, key), field, key, into: &section)
        } else if let entry {
            origins[key] = (place(entry.node.position), entry.node.position)
            strays[key] = StrayText(in: entry.node)
            store(field.type.check(entry.node), field, key, into: &section)
        } else {
            if field.required && sectionIsThere {
                report(.settingMissing, "key '\(field.name)' is missing in [\(path)]", at: path)
            }
            resolve(field, &section)
        }
    }

    /// Whether an app's variable is empty, which its setting cannot be. Hosting platforms pass blank fields that way.
    private func isLeftBlank<Section>(_ text: String, _ field: Field<Section>, _ path: String) -> Bool {
        text.isEmpty && path.hasPrefix("app.") && (try? field.type.check(variable: text).get()) == nil
    }

    /// Reads a variable without its quotes. Earlier releases kept them, so a path that holds data still does.
    private mutating func check<Section>(
        variable text: String, _ field: Field<Section>, _ key: String
    ) -> Result<FieldValue, Fault> {
        var meant: String = Quotes.removed(from: text)
        var warning: String = "the value is taken literally, with its quote, bracket, space, comment, ~ or $"
        switch field.type {
        case .path where meant != text && KeyDirectory.holdsData(directory + text):
            warning =
                "its quotes are kept, because \(directory + text) already holds data; stop the node, move the data to "
                + "\(meant), and remove the quotes"
            meant = text
        // "" is the empty element, because an empty variable is the empty list.
        case .list where meant.isEmpty && text.contains("\""): meant = text
        default: break
        }
        let result: Result<FieldValue, Fault> = field.type.check(variable: meant)
        if (try? result.get())?.hasLeftovers == true { warn(.badValue, "\(field.name): \(warning)", at: key) }
        return result
    }

    private mutating func store<Section>(
        _ result: Result<FieldValue, Fault>, _ field: Field<Section>, _ key: String, into section: inout Section
    ) {
        switch result {
        case .success(let value):
            field.set(&section, value)
            resolve(field, &section)
            if let hint = value.lookalike { warn(.badValue, "\(field.name): the value \(hint)", at: key) }
        case .failure(let fault):
            rejected.insert(key)
            report(fault.code, "\(field.name): \(fault.detail)", at: key)
        }
    }

    /// If `field` holds a relative path, prepends the directory of the configuration file to it.
    private func resolve<Section>(_ field: Field<Section>, _ section: inout Section) {
        guard case .path = field.type, case .text(let path) = field.get(section), !path.isEmpty, !path.hasPrefix("/")
        else { return }
        field.set(&section, .text(directory + path))
    }

    /// Records an error at the place where the setting or section named `key` got its value.
    mutating func report(_ code: Code, _ detail: String, at key: String) {
        let origin = origins[key] ?? (file, SourcePosition())
        let fault = Fault(code, detail, at: origin.place).naming(strays[key])
        problems.append(Problem(position: origin.position, fault: fault.namingStrayText(in: environment)))
    }

    /// Whether the setting or section named `key` was given explicitly, in the file or by an environment variable.
    func knows(_ key: String) -> Bool { origins[key] != nil }

    /// Reports a problem at a position of the file.
    mutating func report(_ code: Code, _ detail: String, _ position: SourcePosition) {
        problems.append(Problem(position: position, fault: Fault(code, detail, at: place(position))))
    }

    /// Records a warning at the place where the setting or section named `key` got its value.
    mutating func warn(_ code: Code, _ detail: String, at key: String) {
        warnings.append(Fault(code, detail, at: origins[key]?.place ?? file))
    }

    /// Warns of every `CARILLON_` variable that overrides nothing and is none of `others`.
    mutating func warnOfUnknownVariables(others: Set<String>) {
        for name in environment.keys.sorted()
        where name.hasPrefix(Variables.prefix) && variables[name] == nil && !others.contains(name) {
            // The nearest name would be that of another caller's credential.
            let words: [Substring] = name.split(separator: "_")
            let isOfCaller: Bool = ["PRODUCER", "READER", "ADMIN"].contains { name.hasPrefix("CARILLON_\($0)_") }
            let isCredential: Bool = isOfCaller && words.dropFirst(3).contains { $0 == "TOKEN" || $0 == "KEY" }
            let guess: String =
                isCredential
                ? "; it needs its caller's section in CARILLON_EXTRA_CONFIG"
                : Suggestion.phrase(for: name, among: others.union(variables.keys).sorted())
            warnings.append(
                Fault(.unknownVariable, "matches no setting\(guess)", at: "environment variable \(name)"))
        }
    }

    private func place(_ position: SourcePosition) -> String {
        position.place(in: position.isExtra ? extraOrigin : file)
    }
}

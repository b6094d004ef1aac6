extension Settings {
    /// The maximum number of nodes that `defaultFile(nodes:)` describes.
    package static let defaultNodesMax = 9

    /// A working configuration with every setting and its description, as `config default` prints it.
    package static let defaultFile = defaultFile(nodes: 3)

    /// A working configuration file with every setting, for `count` nodes on loopback named `n1`, `n2` and so on.
    /// `count` is clamped to 1…9. Defaults are comments, so that a later release's defaults apply to the file.
    package static func defaultFile(nodes count: Int) -> String {
        let names = (1...min(max(count, 1), defaultNodesMax)).map { "n\($0)" }
        var text = opening(names)
        for var section in SectionDescription.all {
            // A one-node file leaves `voters` empty, so that nodes added later vote too: losing a lone voter would stop
            // the cluster.
            if section.path == "cluster" { section.values["voters"] = names.count > 1 ? .list(names) : nil }
            text += "\n" + rendered(section)
            guard section.path == "node.NAME" else { continue }
            for (index, name) in names.enumerated().dropFirst() {
                text += "\n" + comment("These settings are described under [\(section.examplePath)].")
                text += plainly(
                    section.keys, SectionDescription.nodeExample(index + 1), at: section.path.dropLast(4) + name)
            }
        }
        return text
    }

    private static func opening(_ names: [String]) -> String {
        let size = names.count == 1 ? "a cluster of one node" : "a cluster of \(names.count) nodes"
        let all = names.joined(separator: " ")
        return """
            # Carillon: \(size) on this machine, sending to the APNs simulator. To run it:
            #
            #     for name in \(all); do carillon keys new --config cluster.toml --role node $name; done
            #     carillon keys new --config cluster.toml --role producer scores
            #     carillon keys new --config cluster.toml --role admin ops
            #     carillon apns-simulator --config cluster.toml &
            #     for name in \(all); do carillon node --config cluster.toml --name $name & done
            #     carillon status --config cluster.toml --watch --exit-when-healthy
            #
            # - A setting that is commented out shows its default. Remove the # to change it.
            # - For a single-node cluster, keep one [node.NAME] section.
            # - CARILLON_SECTION_KEY overrides any setting, for example CARILLON_DELIVERY_CONNECTIONS=4.
            #   Separate list items with commas.
            # - Paths are relative to the directory of this file.
            # - Suffixes give the unit: _ms milliseconds, _s seconds, _bytes bytes.
            # - `carillon config check` validates this file.

            # The version of this format.
            config_version = 1

            """
    }

    private static func rendered(_ section: SectionDescription) -> String {
        var text = comment(section.summary)
        switch section.style {
        case .explained:
            text += "[\(section.examplePath)]\n"
            for key in section.keys {
                text += "\n" + comment(key.meaning) + "#   \(key.rule)\n" + assignment(key, section.values) + "\n"
            }
        case .like(let other):
            text += comment("These settings are described under [\(other)].")
            text += plainly(section.keys, section.values, at: section.examplePath)
        }
        return text
    }

    private static func plainly(_ keys: [KeyDescription], _ values: [String: FieldValue], at path: String) -> String {
        "[\(path)]\n" + keys.map { assignment($0, values) + "\n" }.joined()
    }

    private static func assignment(_ key: KeyDescription, _ values: [String: FieldValue]) -> String {
        let line: String = "\(key.name) = \(literal(values[key.name] ?? key.fallback))"
        return values[key.name] != nil || key.required ? line : "# " + line
    }

    private static func comment(_ text: String) -> String {
        wrapped(text, width: 98).map { "# \($0)\n" }.joined()
    }

    /// Breaks text at spaces into lines of at most `width` characters. A longer word gets a line of its own.
    static func wrapped(_ text: String, width: Int) -> [String] {
        var lines: [String] = []
        var line = ""
        for word in text.split(separator: " ") {
            if !line.isEmpty && line.count + 1 + word.count > width {
                lines.append(line)
                line = ""
            }
            line += line.isEmpty ? String(word) : " " + word
        }
        return line.isEmpty ? lines : lines + [line]
    }
}

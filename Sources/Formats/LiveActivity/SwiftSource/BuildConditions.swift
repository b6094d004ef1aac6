/// Tracks `#if` blocks as they evaluate on iOS. A condition is true, false, or nil when it depends on the build.
struct BuildConditions {
    private struct Block {
        /// Whether this `#if` has taken its current or an earlier branch. Nil if that depends on the build.
        var isTaken: Bool? = false
        var mayCompile: Bool = true
        var branch: Int = 0
    }

    private static let known: [Substring: Bool] = [
        "true": true, "false": false, "os(iOS)": true, "os(macOS)": false, "os(watchOS)": false, "os(tvOS)": false,
        "os(visionOS)": false, "os(Linux)": false, "os(Android)": false, "os(Windows)": false,
        "targetEnvironment(macCatalyst)": false, "canImport(AppKit)": false, "canImport(ActivityKit)": true,
        "canImport(Foundation)": true, "canImport(UIKit)": true, "canImport(SwiftUI)": true,
        "canImport(WidgetKit)": true,
    ]

    private var blocks: [Block] = []
    private var branchCount: Int = 0

    /// Whether some iOS build compiles the current line.
    var mayCompile: Bool { blocks.last?.mayCompile ?? true }
    /// A unique number for the innermost enclosing `#if` branch that only some builds compile; 0 if there is none.
    var branch: Int { blocks.last?.branch ?? 0 }

    /// Updates the state for an `#if`, `#elseif`, `#else` or `#endif` line. Other directives are ignored.
    mutating func apply(_ line: String) {
        let keyword = line.dropFirst().prefix(while: \.isLetter)
        let condition = String(line.dropFirst(1 + keyword.count).prefix { $0 != "/" }.filter { !$0.isWhitespace })
        switch keyword {
        case "if": enter(Self.evaluate(condition), after: Block())
        case "elseif": enter(Self.evaluate(condition), after: blocks.popLast() ?? Block())
        case "else": enter(true, after: blocks.popLast() ?? Block())
        case "endif": _ = blocks.popLast()
        default: break
        }
    }

    private mutating func enter(_ condition: Bool?, after previous: Block) {
        let isActive = Self.all([previous.isTaken.map { !$0 }, condition])
        branchCount += 1
        blocks.append(
            Block(
                isTaken: Self.some([previous.isTaken, condition]), mayCompile: mayCompile && isActive != false,
                branch: isActive == nil ? branchCount : branch))
    }

    /// Evaluates an `#if` condition of terms joined by `||` and `&&`. Nil if the result depends on the build, or if the
    /// condition has parenthesized groups or continues on the next line.
    private static func evaluate(_ condition: String) -> Bool? {
        let hasGroup = zip("&" + condition, condition).contains { $1 == "(" && !$0.isLetter }
        guard !hasGroup, condition.last != "|", condition.last != "&" else { return nil }
        return some(condition.split(separator: "|").map { all($0.split(separator: "&").map(term)) })
    }

    private static func term(_ text: Substring) -> Bool? {
        text.first == "!" ? known[text.dropFirst()].map { !$0 } : known[text]
    }

    private static func all(_ values: [Bool?]) -> Bool? {
        values.contains(false) ? false : values.contains(nil) ? nil : true
    }

    private static func some(_ values: [Bool?]) -> Bool? {
        values.contains(true) ? true : values.contains(nil) ? nil : false
    }
}

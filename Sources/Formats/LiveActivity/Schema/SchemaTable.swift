/// A type flattened into arrays, so that checking a payload follows indices instead of heap references.
///
/// `nodes[0]` is the root. For a struct or an enum, `first..<first + count` is a range of `members`, or of `numbers` if
/// the enum has integer raw values. For an array, a range or a dictionary, `first` is the node of the element. For
/// pairs and durations, `first` and `count` are the nodes of the two parts. The table never changes after `init`.
struct SchemaTable: Sendable {
    /// The kind of Swift type that a JSON value must decode as.
    enum Kind: Sendable {
        case integer(Shape.IntegerType)
        case unchecked, double, float, float16, boolean, string, date, url, uuid, data
        case duration
        case array, range, pairs
        case dictionary(keysAreIntegers: Bool)
        case enumeration, numbers
        case cases, structure
    }

    /// One type within the schema: the root, or the type of a property or element.
    struct Node: Sendable {
        var kind: Kind
        var isOptional = false
        /// The node's children. See `SchemaTable` for what the two numbers mean for each kind.
        var first = 0
        var count = 0
        /// The number of required members.
        var required = 0
    }

    /// A name that a node accepts: a property of a struct or enum case, an enum case, or an enum's raw string.
    struct Member: Sendable {
        let nameStart: Int
        let nameEnd: Int
        let node: Int
        let isOptional: Bool
    }

    private(set) var nodes: [Node] = []
    private(set) var members: [Member] = []
    private(set) var numbers: [Int64] = []
    /// The UTF-8 bytes of all member names, concatenated. `Member.nameStart` and `nameEnd` are offsets into it.
    private(set) var names: [UInt8] = []

    /// Flattens `shape` into the table, with its root as `nodes[0]`.
    init(_ shape: ValueType) {
        _ = add(shape)
    }

    /// The name of a member, for messages. Members store only offsets, so that they need no reference counting.
    func name(of member: Member) -> String {
        String(decoding: names[member.nameStart..<member.nameEnd], as: UTF8.self)
    }

    /// Returns the index, counted from `node.first`, of the member whose name is at `range`; nil if there is none. The
    /// search begins at index `hint`, because encoders usually write fields in order.
    @inline(__always)
    func member(of node: Node, named range: Range<Int>, in bytes: Span<UInt8>, hint: Int) -> Int? {
        var index = hint
        for _ in 0..<node.count {
            if index >= node.count { index = 0 }
            if isName(members[node.first + index], range, bytes) { return index }
            index += 1
        }
        return nil
    }

    /// Like `member(of:named:in:hint:)`, for a name that had JSON escapes and has been unescaped.
    func member(of node: Node, unescaped name: [UInt8]) -> Int? {
        member(of: node, named: 0..<name.count, in: name.span, hint: 0)
    }

    @inline(__always)
    private func isName(_ member: Member, _ range: Range<Int>, _ bytes: Span<UInt8>) -> Bool {
        guard member.nameEnd - member.nameStart == range.count else { return false }
        for index in 0..<range.count where names[member.nameStart + index] != bytes[range.lowerBound + index] {
            return false
        }
        return true
    }

    private mutating func add(_ shape: ValueType) -> Int {
        let position = nodes.count
        nodes.append(Node(kind: .structure))
        let (inner, isOptional) = Self.unwrapped(shape)
        var node = Node(kind: Self.kind(inner), isOptional: isOptional)
        switch inner {
        case .array(let element), .range(let element), .dictionary(_, let element): node.first = add(element)
        case .duration:
            // A `Duration` is encoded as two integers: the high and low halves of a 128-bit count of attoseconds.
            node.first = add(.integer(.int))
            node.count = add(.integer(.uint))
        case .pairs(let key, let value):
            // The nodes of key and value need not be adjacent, so `count` holds the index of the value's node.
            node.first = add(key)
            node.count = add(value)
        case .structure(let properties): addMembers(properties.map { ($0.name, $0.shape) }, to: &node)
        case .cases(let cases): addMembers(cases.map { ($0.name, .structure($0.values)) }, to: &node)
        case .enumeration(let names): addNames(names, to: &node)
        case .numbers(let values):
            node.first = numbers.count
            node.count = values.count
            numbers.append(contentsOf: values)
        default: break
        }
        nodes[position] = node
        return position
    }

    private mutating func addMembers(_ list: [(name: String, shape: ValueType)], to node: inout Node) {
        var added: [Member] = []
        for (name, shape) in list {
            added.append(member(name, node: add(shape), isOptional: Self.unwrapped(shape).isOptional))
        }
        node.first = members.count
        node.count = added.count
        node.required = added.count { !$0.isOptional }
        members.append(contentsOf: added)
    }

    private mutating func addNames(_ list: [String], to node: inout Node) {
        node.first = members.count
        node.count = list.count
        for name in list { members.append(member(name, node: 0, isOptional: false)) }
    }

    private mutating func member(_ name: String, node: Int, isOptional: Bool) -> Member {
        let start = names.count
        names.append(contentsOf: name.utf8)
        return Member(nameStart: start, nameEnd: names.count, node: node, isOptional: isOptional)
    }

    private static func unwrapped(_ shape: ValueType) -> (shape: ValueType, isOptional: Bool) {
        var shape = shape
        var isOptional = false
        while case .optional(let inner) = shape {
            shape = inner
            isOptional = true
        }
        return (shape, isOptional)
    }

    private static func kind(_ shape: ValueType) -> Kind {
        switch shape {
        case .integer(let type): .integer(type)
        case .unchecked: .unchecked
        case .double: .double
        case .float: .float
        case .float16: .float16
        case .boolean: .boolean
        case .string: .string
        case .date: .date
        case .url: .url
        case .uuid: .uuid
        case .data: .data
        case .duration: .duration
        case .array: .array
        case .range: .range
        case .pairs: .pairs
        case .dictionary(let integers, _): .dictionary(keysAreIntegers: integers)
        case .enumeration: .enumeration
        case .numbers: .numbers
        case .cases: .cases
        case .structure, .optional: .structure
        }
    }
}

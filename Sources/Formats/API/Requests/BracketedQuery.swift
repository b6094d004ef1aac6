/// Reads lists in a query as PHP and Ruby write them: `topic[]=a&topic[]=b` or `topic[0]=a&topic[1]=b`.
enum BracketedQuery {
    typealias Parameter = (name: String, value: String)

    /// Rewrites the elements of each list for which `isList` holds as repeated parameters. Elements are ordered by
    /// their index, because users and devices pair up by position. Other parameters are unchanged.
    static func flattened(_ query: [Parameter], where isList: (String) -> Bool) -> [Parameter] {
        guard query.contains(where: { $0.name.utf8.last == UInt8(ascii: "]") }) else { return query }
        let indexed: [(index: UInt, parameter: Parameter)] = query.map { parameter in
            guard let (list, index) = element(parameter.name), isList(list) else { return (0, parameter) }
            return (index, (list, parameter.value))
        }
        return indexed.sorted { $0.index < $1.index }.map(\.parameter)
    }

    /// Splits `topic[2]` into its list and index. Empty brackets have index 0, so their elements keep their order.
    private static func element(_ name: String) -> (list: String, index: UInt)? {
        guard name.hasSuffix("]"), let bracket = name.firstIndex(of: "[") else { return nil }
        let digits: Substring = name[bracket...].dropFirst().dropLast()
        guard digits.allSatisfy(\.isNumber), let index = digits.isEmpty ? 0 : UInt(digits) else { return nil }
        return (String(name[..<bracket]), index)
    }
}

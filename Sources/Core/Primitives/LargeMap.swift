/// A dictionary that may reach millions of entries without holding up a turn.
///
/// A `Dictionary` reads and hashes all keys again whenever it grows. Here the entries lie in small pages, and growing
/// moves only the slots of the index. Positions are below `count` and do not depend on hashes: a new entry comes last,
/// and a removal moves the last entry into the gap, so a scan from the end misses none.
public struct LargeMap<Key: Hashable, Value> {
    /// A key with its value.
    public typealias Entry = (key: Key, value: Value)

    @inlinable static var pageSize: Int { 4_096 }

    @usableFromInline var index = HashIndex()
    /// The entries, in pages of `pageSize`. Every page but the last is full, and none is empty.
    @usableFromInline var pages: [[Entry]] = []
    @usableFromInline var size: Int = 0

    /// Creates an empty map.
    @inlinable public init() {}

    /// The number of entries.
    @inlinable public var count: Int { size }

    /// Whether there is no entry.
    @inlinable public var isEmpty: Bool { count == 0 }

    /// The value for a key. There is no setter, since it would copy array values on every change; use `change`.
    @inlinable public subscript(key: Key) -> Value? { position(of: key).map { entry(at: $0).value } }

    /// Returns the stored key that hashes like `probe` and satisfies `matches`, or nil. Use it where a `Key` cannot be
    /// constructed just for a lookup.
    @inlinable public func key(like probe: some Hashable, where matches: (Key) -> Bool) -> Key? {
        guard !isEmpty else { return nil }
        return index.position(hash: Self.hash(probe)) { matches(entry(at: $0).key) }.map { entry(at: $0).key }
    }

    /// Whether the key has a value.
    @inlinable public func contains(_ key: Key) -> Bool { position(of: key) != nil }

    /// The entry at a position below `count`.
    @inlinable public func entry(at position: Int) -> Entry {
        pages[position / Self.pageSize][position % Self.pageSize]
    }

    /// All entries, by position.
    @inlinable public var all: some Sequence<Entry> { pages.joined() }

    /// The first `most` entries, by position.
    @inlinable public func prefix(_ most: Int) -> some Sequence<Entry> { all.prefix(most) }

    /// The last `most` entries, in descending order of position.
    @inlinable public func last(_ most: Int) -> some Sequence<Entry> {
        (0..<count).suffix(most).reversed().lazy.map(entry)
    }

    /// At most `most` entries, at evenly spaced positions.
    @inlinable public func sample(_ most: Int) -> some Sequence<Entry> {
        stride(from: 0, to: count, by: max(1, (count + most - 1) / most)).lazy.map(entry)
    }

    /// Sets the value for a key. Returns the value that it replaces, or nil if the key is new.
    @discardableResult
    @inlinable public mutating func updateValue(_ value: Value, forKey key: Key) -> Value? {
        let hash = Self.hash(key)
        if let position = position(of: key, hash: hash) { return replace(at: position, with: (key, value)).value }
        index.insert(hash: hash, position: count)
        if count % Self.pageSize == 0 { pages.append([]) }
        pages[pages.count - 1].append((key, value))
        size += 1
        return nil
    }

    /// Lets `body` change the key's value in place, and returns its result. Returns nil if the key is absent.
    @discardableResult
    @inlinable public mutating func change<Result>(_ key: Key, _ body: (inout Value) -> Result?) -> Result? {
        guard let position = position(of: key) else { return nil }
        return body(&pages[position / Self.pageSize][position % Self.pageSize].value)
    }

    /// Lets `body` change the key's value in place, and returns its result. An absent key is first set to `initial`.
    @inlinable public mutating func change<Result>(
        _ key: Key, from initial: @autoclosure () -> Value, _ body: (inout Value) -> Result
    ) -> Result {
        let position = position(of: key) ?? count
        if position == count { updateValue(initial(), forKey: key) }
        return body(&pages[position / Self.pageSize][position % Self.pageSize].value)
    }

    /// Removes and returns the key's value if it satisfies `holds`.
    @discardableResult
    @inlinable public mutating func removeValue(forKey key: Key, if holds: (Value) -> Bool = { _ in true }) -> Value? {
        guard !isEmpty else { return nil }
        let hash = Self.hash(key)
        guard let position = position(of: key, hash: hash), holds(entry(at: position).value) else { return nil }
        index.remove(hash: hash, position: position)
        let last = pages[pages.count - 1].removeLast()
        size -= 1
        if count % Self.pageSize == 0 { pages.removeLast() }
        guard position < count else { return last.value }
        index.move(hash: Self.hash(last.key), from: count, to: position)
        return replace(at: position, with: last).value
    }

    @inlinable mutating func replace(at position: Int, with new: consuming Entry) -> Entry {
        exchange(&pages[position / Self.pageSize][position % Self.pageSize], with: new)
    }

    /// The position of the key's entry, or nil. An empty map skips hashing, because every event is looked up in many
    /// maps that are usually empty.
    @inlinable func position(of key: Key) -> Int? { isEmpty ? nil : position(of: key, hash: Self.hash(key)) }

    @inlinable func position(of key: Key, hash: UInt32) -> Int? {
        index.position(hash: hash) { pages[$0 / Self.pageSize][$0 % Self.pageSize].key == key }
    }

    /// The key's hash for `index`. It is seeded per process, so that producers cannot make keys collide.
    @inlinable static func hash(_ key: some Hashable) -> UInt32 { UInt32(truncatingIfNeeded: key.hashValue) }
}

extension LargeMap: Sendable where Key: Sendable, Value: Sendable {}

import CarillonPrimitives
import Testing

@Suite struct LargeContainerTests {
    @Test func aDividedIndexKeepsItsPositions() {
        func hash(_ number: Int) -> UInt32 { UInt32(truncatingIfNeeded: number &* 2_654_435_761) }
        var index = HashIndex()
        for number in 0..<270_000 { index.insert(hash: hash(number), position: number) }
        for number in stride(from: 0, to: 270_000, by: 1_000) {
            for _ in 0..<2 { index.remove(hash: hash(number), position: number) }
            index.move(hash: hash(number + 1), from: number + 1, to: number)
            #expect((0..<3).map { index.position(hash: hash(number + $0)) { _ in true } } == [nil, number, number + 2])
        }
        #expect(index.count == 270_000 - 270)
    }

    @Test func aPagedArrayGrowsAndShrinksAcrossPages() {
        var array = PagedArray<Int>()
        for size in [140_000, 131_072, 131_073, 65_535, 65_537] {
            while array.count < size { array.append(array.count) }
            while array.count > size { array.removeLast() }
            #expect(array.elementsEqual(0..<size))
        }
        array[65_536] = -1
        #expect(array.removeLast() == -1 && array.last == 65_535)
    }
}

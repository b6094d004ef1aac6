import CarillonRandomness
import Testing

/// The rules of this repository, as tests.
@Suite struct TidyTests {
    @Test(arguments: Check.all)
    func theRepositoryKeepsTheRule(check: Check) {
        let concerned = Repository.files.filter(check.applies)
        #expect(!concerned.isEmpty, "the rule concerns no file at all: it would never fail")
        for violation in concerned.flatMap(check.find) {
            Issue.record("\(violation)")
        }
    }

    /// A check that cannot fail is worth nothing: each must flag its bad snippets, and only those.
    @Test(arguments: Check.all)
    func theRuleCanFail(check: Check) {
        #expect(!check.bad.isEmpty)
        for sample in check.bad {
            #expect(!check.violations(in: sample).isEmpty, "not flagged: \(sample.path): \(sample.text.prefix(80))")
        }
        for sample in check.good {
            #expect(check.violations(in: sample) == [], "flagged: \(sample.path): \(sample.text.prefix(80))")
        }
    }

    @Test func theWholeRepositoryIsRead() {
        let paths = Set(Repository.files.map(\.path))
        for path in [
            "Package.swift", "README.md", "cluster.toml", "Docs/Internals/Architecture.md",
            "Sources/Formats/Codes/Code.swift",
            "Sources/Bindings/CLinux/shim.h", "Tests/TidyTests/TidyTests.swift", "Deploy/test.sh", ".ci/run",
        ] {
            #expect(paths.contains(path), "\(path) was not read")
        }
        #expect(!paths.contains { $0.hasPrefix(".git/") || $0.hasPrefix(".build") })
    }
}

@Suite struct ArchitectureTests {
    private func table() throws -> ImportTable { try #require(ImportTable.repository) }

    @Test func everyTargetOfTheArchitectureIsInTheManifest() throws {
        let table = try table()
        for target in table.layers.keys.sorted() {
            #expect(table.dependencies[target] != nil, "\(target) was not found in Package.swift")
        }
        #expect(table.declares("Node", "Cluster"))
        #expect(table.dependencies["Codes"] == [])
        #expect(table.layers.count >= 18)
        #expect(Set(table.layers.filter { $0.value == 0 }.keys) == ImportTable.pureTargets)
    }

    @Test func declaredArrowsPointInwards() throws {
        let table = try table()
        for (target, dependencies) in table.dependencies.sorted(by: { $0.key < $1.key }) {
            let layer = try #require(table.layers[target])
            for dependency in dependencies.sorted() {
                if ImportTable.pureTargets.contains(target) {
                    #expect(ImportTable.pureTargets.contains(dependency), "\(target) → \(dependency)")
                }
                #expect(table.layers[dependency] ?? -1 <= layer, "\(target) → \(dependency)")
            }
        }
    }

    @Test(arguments: ["Membership", "Consensus", "Replication", "Coordination"])
    func clusteringDoesNotDependOnDelivery(target: String) throws {
        #expect(try !table().declares(target, "Delivery"))
    }

    @Test func everyFolderOfSourcesIsATargetOfTheArchitecture() throws {
        let table = try table()
        let folders = Set(Repository.files.filter(\.isSource).compactMap(\.target))
        for folder in folders.sorted() {
            #expect(table.layers[folder] != nil, "\(folder) has no row in Docs/Internals/Architecture.md")
        }
        for target in table.layers.keys.sorted() { #expect(folders.contains(target), "\(target) has no sources") }
    }

    /// Tests/Scripts/affected.py finds a module's tests by these names.
    @Test func everyModuleHasASuiteOrAFolderInOne() throws {
        let table = try table()
        var tested: Set<String> = []
        for file in Repository.files where file.isTest && file.code.contains(where: { $0.contains("@Test") }) {
            let folders = file.path.split(separator: "/").dropLast().dropFirst(2).map(String.init)
            guard let suite = folders.first else { continue }
            tested.insert(String(suite.dropLast("Tests".count)))
            // A folder may share its name with a module by chance.
            let imported = file.code.compactMap(Check.imported).map(table.folder)
            tested.formUnion(folders.dropFirst().prefix(1).filter(imported.contains))
        }
        // These run only in the tests of the modules that use them. Do not add any.
        let withoutOwnTests: Set = ["HTTP2Server", "HTTPClient", "LocalCluster", "Migration"]
        #expect(Set(table.layers.keys).subtracting(tested) == withoutOwnTests)
    }
}

@Suite struct SwiftTextTests {
    @Test(arguments: [
        ("a // b\nc", "a     \nc"), ("a /* b /* c */ d */ e", "a                   e"), ("x(\"a\\\"b\")", "x(      )"),
        ("#\"a\"b\"# c", "        c"), ("\"\\(f(\"x\"))\" y", "            y"),
        ("\"\"\"\na\"b\n\"\"\" z", "   \n   \n    z"),
        ("\"open\nnext", "     \nnext"), ("#if a", "#if a"), ("\"//\" b", "     b"), ("\"", " "), ("/*", "  "),
        ("\"\\", "  "),
    ])
    func commentsAndStringsAreBlanked(text: String, blanked: String) {
        #expect(SwiftText.blanked(text) == blanked)
    }

    @Test func everythingOfAnyLengthKeepsItsLines() {
        var generator = SplitMix64(seed: 9)
        let pieces = ["\"", "\"\"\"", "#", "\\(", ")", "//", "/*", "*/", "\n", "x", "\\"]
        for _ in 0..<500 {
            var text = ""
            for _ in 0..<20 {
                text += pieces[Int(generator.next() >> 33) % pieces.count]
            }
            let blanked = SwiftText.blanked(text)
            #expect(blanked.utf8.count == text.utf8.count)
            #expect(
                blanked.split(separator: "\n", omittingEmptySubsequences: false).count
                    == text.split(separator: "\n", omittingEmptySubsequences: false).count)
        }
    }
}

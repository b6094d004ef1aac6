// swift-tools-version: 6.2
import PackageDescription

// The modules, by their folder in Sources. Each may import those that it lists, and what those may import.
// `--explicit-target-dependency-import-check error` refuses any other import (Docs/Internals/Architecture.md).

let formats: [Target] = folder(
    "Formats",
    module("Codes"),
    module("LiveActivity", ["Codes"]),
    module("Wire", ["LiveActivity"]),
    module("API", ["Wire"]))

let activities: [Target] = folder(
    "Core/Activities",
    module("ActivityTypes", ["CoreTypes", "Delivery"]),
    module("Channels", ["ActivityTypes"]),
    module("Rows", ["ActivityTypes"]),
    module("Devices", ["Rows"]),
    module("Keys", ["Rows"]),
    module("Events", ["Devices", "Keys"]),
    module("Cards", ["Events"]),
    module("Operations", ["Cards"]),
    module("Transfer", ["Operations"]),
    module("Owner", ["Transfer"]))

let core: [Target] = folder(
    "Core",
    module("Primitives"),
    module("Randomness"),
    module("CoreTypes", ["Primitives", "Wire"]),
    module("Delivery", ["Primitives", "Randomness", "Wire"]),
    module("Membership", ["CoreTypes", "Randomness"]),
    module("Consensus", ["CoreTypes", "Randomness"]),
    module("Replication", ["CoreTypes"]),
    module("Coordination", ["CoreTypes"]),
    module("Cluster", ["Membership", "Consensus", "Replication", "Coordination", "Channels", "Owner"]),
    module("Gateway", ["API", "Cluster"]),
    module("Pipeline", ["Gateway"]))

// No pkgConfig: a `link` line in each module map is enough and prints no warnings.
let bindings: [Target] =
    ["CCurl", "CLinux", "CMicroHTTP", "CNGHTTP2", "COpenSSL", "CSQLite", "CZeroMQ", "CZlib"].map {
        .systemLibrary(name: targetName($0), path: "Sources/Bindings/\($0)")
    } + [.target(name: "CToml", path: "Sources/Bindings/CToml", linkerSettings: [.linkedLibrary("tomlplusplus")])]

let io: [Target] = folder(
    "IO",
    module("Loops", ["Codes", "CLinux"]),
    module("Messaging", ["Loops", "CZeroMQ"]),
    module("HTTP2", ["Loops", "CNGHTTP2", "COpenSSL"]),
    module("HTTPClient", ["Loops", "CCurl"]),
    module("Storage", ["Loops", "Wire", "CSQLite"]),
    module("APNs", ["Delivery", "HTTP2", "Telemetry"]),
    module("Web", ["HTTP2", "Pages", "Primitives", "CMicroHTTP", "CZlib"]))

let server: [Target] = folder(
    "Server",
    module("Telemetry", ["Loops", "Primitives"]),
    module("Configuration", ["Loops", "Primitives", "CToml"]),
    module("Overview", ["API"]),
    module("Pages", ["Overview"], embeds: ["console.css", "console.js", "icon.svg"]),
    module("Migration", ["Cluster", "Storage"]),
    module("Node", ["APNs", "Configuration", "HTTPClient", "Messaging", "Migration", "Pipeline", "Web"]))

// The kit's warnings are no errors, because a newer SDK's warning must not break an app's build. Its folder is also a
// package of its own, whose manifest must declare the same target.
let clients: [Target] = folder(
    "Clients",
    module("CarillonClient", ["Messaging", "Wire"]),
    .target(
        name: "CarillonKit", exclude: ["CarillonKit.podspec", "LICENSE", "Package.swift"],
        resources: [.copy("PrivacyInfo.xcprivacy")], swiftSettings: Compiler.features))

let simulation: [Target] = folder(
    "Simulation",
    module("SimulatedAPNs", ["LiveActivity", "Primitives", "Randomness"]),
    module("SimulatedFCM", ["LiveActivity", "Primitives", "Randomness"]),
    module("SimulatedCluster", ["Pipeline", "SimulatedAPNs", "SimulatedFCM"]),
    module("HTTP2Server", ["HTTP2"]),
    module("APNsSimulator", ["API", "HTTP2Server", "HTTPClient", "SimulatedAPNs", "SimulatedFCM"]),
    module("LocalCluster", ["APNsSimulator", "CarillonClient", "Configuration"]))

// jemalloc replaces malloc (Docs/Decisions/0010). Not in debug builds: sanitizers bring an allocator of their own.
let cli: [Target] = folder(
    "CLI",
    module("DeviceCSV", ["Wire"]),
    module("Terminal", ["LiveActivity", "CLinux"]),
    module("Import", ["CarillonClient", "DeviceCSV", "Telemetry", "Terminal"]),
    .executableTarget(
        name: "carillon", dependencies: uses(["Import", "LocalCluster", "Node", "SimulatedCluster"]),
        swiftSettings: Compiler.strict, linkerSettings: [.linkedLibrary("jemalloc", .when(configuration: .release))]))

// MARK: Tests

let decoders: [String] = ["APNs", "APNsSimulator", "Configuration", "Gateway", "Messaging", "Pages", "Storage"]
let testLayers: [[Target]] = [
    testFolder(
        "Formats",
        tests("API", ["API"]),
        tests("Codes", ["Codes"]),
        tests("Decoder", decoders, excludes: ["Fuzzer", "Inputs"]),
        tests("LiveActivity", ["LiveActivity"]),
        tests("Wire", ["Wire"], copies: ["Golden", "Regressions"])),
    testFolder(
        "Core",
        tests("Activities", ["CoreFixtures", "ClockLiterals"]),
        tests("Cards", ["Cards", "ClockLiterals"]),
        tests("Cluster", ["Cluster", "CoreFixtures", "ClockLiterals"], copies: ["Golden"]),
        tests("Delivery", ["Delivery", "ClockLiterals"]),
        tests("Gateway", ["Gateway", "ClockLiterals"]),
        tests("Pipeline", ["Pipeline", "ClockLiterals"])),
    testFolder(
        "IO",
        tests("APNs", ["APNs", "HTTP2Server", "ClockLiterals"], copies: ["Golden"]),
        tests("HTTP2", ["HTTP2Server"]),
        tests("Loops", ["Loops"]),
        tests("Messaging", ["Messaging"]),
        tests("Storage", ["Storage"]),
        tests("Web", ["Web", "HTTP2Server"])),
    testFolder(
        "Server",
        tests("Configuration", ["Configuration"]),
        tests("Node", ["Node", "APNsSimulator", "CarillonClient", "ClockLiterals"]),
        tests("Pages", ["Pages"]),
        tests("Telemetry", ["Telemetry"])),
    testFolder(
        "Clients",
        tests("CarillonClient", ["CarillonClient"]),
        tests("CarillonKit", ["CarillonKit"])),
    testFolder(
        "Simulation",
        tests("APNsSimulator", ["APNsSimulator", "CarillonKit"]),
        tests("CardStory", ["CarillonKit", "Node", "SimulatedFCM", "ClockLiterals"]),
        tests("SimulatedAPNs", ["SimulatedAPNs"]),
        tests("SimulatedCluster", ["SimulatedCluster"]),
        tests("SimulatedFCM", ["SimulatedFCM"])),
    testFolder(
        "CLI",
        tests("Command", ["carillon"]),
        tests("Terminal", ["Terminal"])),
    testFolder(
        "System",
        tests("EndToEnd", ["LocalCluster"])),
]
var suites: [Target] = testLayers.flatMap { $0 } + [tests("Tidy", [])]
// The suites that use `LoneNode` link to its files, so that ActivitiesTests need not build the cluster and the gateway.
var tools: [Target] = [
    .target(
        name: "CarillonCoreFixtures", dependencies: uses(["Owner"]), path: "Tests/Core/CoreFixtures",
        exclude: ["LoneNode"], swiftSettings: Compiler.strict),
    .target(
        name: "CarillonClockLiterals", dependencies: uses(["Primitives"]), path: "Tests/Core/ClockLiterals",
        swiftSettings: Compiler.strict),
]

// MARK: Release builds

// Without this, the compiler reads each module twice: once for its interface, and once for its code.
let singlePass: String = "-no-emit-module-separately-wmo"

// Optimization takes three quarters of a module's build time, and none of these runs per event, push or imported row.
// A module that a library product needs cannot be listed: SwiftPM may refuse dependencies with unsafe flags.
#if os(Linux)
    let unoptimized: [String] = ["LocalCluster", "Overview", "Pages", "carillon"]
    for target in server + simulation + cli where unoptimized.contains(where: target.name.hasSuffix) {
        target.swiftSettings?.append(
            .unsafeFlags(["-Onone", "-assert-config", "Release", singlePass], .when(configuration: .release)))
    }
#endif

// MARK: Switches for development (Docs/Contributing.md)

if let wanted = Context.environment["CARILLON_TESTS"]?.split(separator: ",") {
    suites.removeAll { suite in !wanted.contains { $0 + "Tests" == suite.name } }
}
if Compiler.isTestBuild {
    // One compiler process for a module repeats less work than many, but any change compiles all of the module again.
    let wholeModule: [String] = ["-whole-module-optimization", "-num-threads", "2", singlePass]
    for target in [formats, activities, core, io, server, clients, simulation, cli, suites, tools].joined() {
        target.swiftSettings?.append(.unsafeFlags(wholeModule, .when(configuration: .debug)))
    }
    // Tests spend most of their time in the core's loops over 4,096 shards, and TidyTests in reading every file.
    let tidy: [Target] = suites.filter { $0.name == "TidyTests" }
    for target in core + activities + tidy where !["Delivery", "Gateway"].contains(where: target.name.hasSuffix) {
        target.swiftSettings?.append(.unsafeFlags(["-O", "-assert-config", "Debug"], .when(configuration: .debug)))
    }
}
// Pure modules share nothing between threads, and their simulations would take hours under the thread sanitizer.
if let kind = Context.environment["CARILLON_SANITIZER"] {
    let pure: [Target] = kind == "thread" ? [] : formats + core + activities
    for target in [pure, io, server, clients, simulation, cli].joined()
    where kind != "thread" || !target.name.contains("Simulated") {
        target.swiftSettings?.append(.unsafeFlags(["-sanitize=\(kind)"]))
        target.linkerSettings = (target.linkerSettings ?? []) + [.unsafeFlags(["-sanitize=\(kind)"])]
    }
}
// The fuzzer shares its files with the tests that feed its inputs, so it takes their place.
if Context.environment["CARILLON_FUZZER"] != nil {
    suites = [
        .executableTarget(
            name: "carillon-fuzzer", dependencies: uses(decoders), path: "Tests/Formats/DecoderTests",
            exclude: ["Inputs", "KeptInputTests.swift"], swiftSettings: Compiler.strict)
    ]
}
// Benchmarks need rapidjson and a C server that no user needs.
if Context.environment["CARILLON_BENCHMARKS"] != nil {
    tools += [
        .target(name: "CBaseline", path: "Tests/Benchmarks/CBaseline"),
        .executableTarget(
            name: "carillon-bench",
            dependencies: [.target(name: "CBaseline")]
                + uses(["APNs", "Cluster", "CoreFixtures", "LocalCluster", "Storage", "Web"]),
            path: "Tests/Benchmarks/carillon-bench", swiftSettings: Compiler.strict),
    ]
}

let package = Package(
    name: "carillon",
    platforms: [.iOS(.v15), .macOS(.v12), .tvOS(.v15), .watchOS(.v8)],
    products: [
        .executable(name: "carillon", targets: ["carillon"]),
        .library(name: "CarillonClient", targets: ["CarillonClient"]),
        .library(name: "CarillonKit", targets: ["CarillonKit"]),
        .library(name: "LiveActivity", targets: ["LiveActivity"]),
    ],
    targets: [formats, activities, core, bindings, io, server, clients, simulation, cli, suites, tools].flatMap { $0 },
    swiftLanguageModes: [.v6],
    cxxLanguageStandard: .cxx17
)

// SwiftPM rebuilds a module only when a direct dependency has changed, so the indirect ones are made direct.
for target in package.targets {
    var all: Set<String> = []
    var open: [Target.Dependency] = target.dependencies
    while let next = open.popLast() {
        guard case .targetItem(let name, _) = next, all.insert(name).inserted else { continue }
        open += package.targets.first { $0.name == name }?.dependencies ?? []
    }
    target.dependencies = all.sorted().map { .target(name: $0) }
}

// MARK: Helpers

enum Compiler {
    static let isTestBuild: Bool = Context.environment["CARILLON_FAST_TESTS"] != nil
    static let features: [SwiftSetting] =
        ["ExistentialAny", "MemberImportVisibility", "InternalImportsByDefault"].map { .enableUpcomingFeature($0) }
    /// Only the test scripts turn warnings into errors, so that a newer compiler's warning cannot stop a user's build.
    static let strict: [SwiftSetting] = (isTestBuild ? [.treatAllWarnings(as: .error)] : []) + features
}

/// SwiftPM refuses an app in which two packages have a target of one name, so the folder `Storage` is imported as
/// `CarillonStorage`. Modules that released programs can import keep their names, and so does each C module.
func targetName(_ folder: String) -> String {
    let kept: [String] = ["Codes", "LiveActivity", "Wire", "Loops", "Messaging", "CToml"]
    return kept.contains(folder) || folder.lowercased().hasPrefix("carillon") ? folder : "Carillon" + folder
}

func uses(_ names: [String]) -> [Target.Dependency] { names.map { .target(name: targetName($0)) } }

func module(_ name: String, _ dependencies: [String] = [], embeds: [String] = []) -> Target {
    .target(
        name: targetName(name), dependencies: uses(dependencies), path: name,
        resources: embeds.map { .embedInCode("Assets/\($0)") }, swiftSettings: Compiler.strict)
}

func folder(_ path: String, _ targets: Target...) -> [Target] {
    for target in targets { target.path = "Sources/\(path)/\(target.path ?? target.name)" }
    return targets
}

func testFolder(_ layer: String, _ targets: Target...) -> [Target] {
    for target in targets { target.path = "Tests/\(layer)/\(target.name)" }
    return targets
}

func tests(_ name: String, _ dependencies: [String], copies: [String] = [], excludes: [String] = []) -> Target {
    // Indexing both CLinux and Foundation's Glibc would find that their declarations differ.
    .testTarget(
        name: name + "Tests", dependencies: uses(dependencies + ["Randomness"]), exclude: excludes,
        resources: copies.map(Resource.copy),
        swiftSettings: Compiler.strict + [.unsafeFlags(["-index-ignore-system-modules"])])
}

// The tests' entry point. SwiftPM's own needs an index store, only to search it for XCTest cases, of which there are
// none. Writing that store would take a tenth of the compiler's time.
import Testing

if CommandLine.arguments.contains("swift-testing") { await Testing.__swiftPMEntryPoint() as Never }
// `swift test --filter` first asks for the XCTest cases.
if CommandLine.arguments.contains("--dump-tests-json") { print(#"{"name":"All tests","tests":[]}"#) }

import LiveActivity
import Testing

@testable import CarillonAPI

/// What client generators need of /v1/openapi-backend.json. Tests/Scripts/generated.sh runs the clients themselves.
@Suite struct BackendDescriptionTests {
    private let document: JSONValue

    init() throws {
        let request = HTTPRequest(method: "GET", target: "/v1/openapi-backend.json")
        let call = try APIRequest.find(method: "GET", target: request.target).get()
        #expect(call.isOpen)
        var bytes: [UInt8] = []
        if case .response(let response) = try call.order(request, first: 1, nowMilliseconds: 0).get() {
            bytes = response.body
        }
        document = try JSONValue(parsing: bytes.span, limits: JSONLimits(bytesMax: 1 << 20))
    }

    private var operations: [JSONValue] {
        (document["paths"]?.object ?? []).flatMap { $0.value.object ?? [] }.map(\.value)
    }

    /// Every object within `json`, through references.
    private func objects(in json: JSONValue?) throws -> [JSONValue] {
        guard let json else { return [] }
        if let name = json["$ref"]?.string?.split(separator: "/").last {
            #expect(json.object?.count == 1)
            let schema: JSONValue? = document["components"]?["schemas"]?[String(name)]
            return try objects(in: try #require(schema, "\(name)") as JSONValue)
        }
        let parts: [JSONValue] = json.array ?? json.object?.map(\.value) ?? []
        return (json.object == nil ? [] : [json]) + (try parts.flatMap { try objects(in: $0) })
    }

    @Test func operationsHaveTagsAndUniqueNames() throws {
        let names = operations.compactMap { $0["operationId"]?.string }
        #expect(Set(names).count == Route.all.count { $0.backend != nil })
        #expect(names.allSatisfy { $0.allSatisfy(\.isLetter) })
        #expect(operations.allSatisfy { $0["tags"]?.array?.count == 1 })
        #expect(document["paths"]?.object?.allSatisfy { $0.name.hasPrefix("/v1/apps/{app}/") } == true)
        #expect(document["paths"]?["/v1/apps/{app}/discard"]?.object == nil)
    }

    @Test func everythingHasOneType() throws {
        for object in try objects(in: document["paths"]) {
            #expect(object["anyOf"]?.array == nil && object["type"]?.string != "null", "\(object.line)")
            #expect((object["content"]?.object?.count ?? 1) == 1)
        }
        let publish = try #require(operations.first { $0["operationId"]?.string == "publishToActivity" })
        let user = publish["parameters"]?.array?.first { $0["name"]?.string == "user" }
        #expect(user?["schema"]?["type"]?.string == "array")
    }

    @Test func responsesAreOpen() throws {
        let schemas = try operations.flatMap { try objects(in: $0["responses"]) }
        #expect(schemas.count > 100)
        for schema in schemas {
            #expect(schema["enum"]?.array == nil, "\(schema.line)")
            if schema["properties"]?.object != nil { #expect(schema["additionalProperties"]?.bool == true) }
        }
    }

    @Test func optionalContainersOfRequestsAreNullable() throws {
        var nullable: Set<String> = []
        for schema in try operations.flatMap({ try objects(in: $0["requestBody"]) }) {
            for field in schema["properties"]?.object ?? [] {
                guard ["array", "object"].contains(field.value["type"]?.string) else { continue }
                let isRequired = schema["required"]?.array?.contains(.string(field.name)) == true
                #expect(isRequired != (field.value["nullable"]?.bool == true), "\(field.name)")
                if !isRequired { nullable.insert(field.name) }
            }
        }
        #expect(nullable.isSuperset(of: ["timeline", "content-state", "attributes", "topics", "users", "cards"]))
    }
}

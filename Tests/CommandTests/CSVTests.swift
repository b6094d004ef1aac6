import Codes
import Testing
import Wire

@testable import CarillonDeviceCSV
@testable import carillon

/// Device tokens in CSV, as spreadsheets and other providers save them. `@` stands for a token.
@Suite struct CSVTests {
    private let token: String = String(repeating: "a1", count: 32)

    /// Reads one byte at a time, so that every line ending and quote lies at the edge of a chunk.
    private func read(
        _ text: String, _ columns: [String] = [], kind: String? = nil
    ) throws -> (devices: [DeviceRegistration], refused: [Int: String]) {
        var bytes = Array(text.map { $0 == "@" ? token : String($0) }.joined().utf8)[...]
        let lines = CSVLines { bytes.popFirst().map { [$0] } ?? [] }
        let reader = try CSVDeviceReader(lines, mapping: CSVColumns.mapping(columns), kind: kind)
        var (devices, refused): ([DeviceRegistration], [Int: String]) = ([], [:])
        while let (line, row) = try reader.next() {
            do { devices.append(try row.get()) } catch { refused[line] = error.detail }
        }
        return (devices, refused)
    }

    @Test(arguments: [
        "user,device,start_token,os_version\n007,d,@,18.2",
        "\u{FEFF}\"User ID\";\"Device ID\";\"Push-to-Start Token\";iOS Version\r\n\"007\";d;\"@\";18,2\r\n;;;\r\n",
        "sep=\t\rDevices, all\r\rexternal_id\tdeviceId\tstartToken\tdevice_os\r=\"007\"\t d \t<@>\tiOS 18.2\r",
        "note,user,device,token,kind,os_version,os\n\"a\n\"\"b\"\"\",007,d,@,start,18.2,iOS\n,u,d,x:y,,,Android\n",
    ])
    func dialectsGiveTheSameDevice(text: String) throws {
        let (devices, refused) = try read(text)
        #expect(devices == [.init(user: "007", device: "d", osVersion: "18.2", startToken: PushToken(token))])
        #expect(refused.isEmpty)
    }

    @Test func badLinesAreNamedAndTheOthersKept() throws {
        let rounded: String = "123456789012345" + String(repeating: "0", count: 49)
        let (devices, refused) = try read(
            "user,start_token\r\na,1.23E+63\r\n\"b,@\r\nc,@\r\n\"d\",@\r\n1.2E+11,@\r\ne,@,x\r\nf,\r\ng,\(rounded)")
        #expect(devices.map(\.user) == ["c", "d"])
        let reasons = [2: "scientific", 3: "quote", 6: "scientific", 7: "3 columns", 8: "no token", 9: "rounded"]
        #expect(refused.keys.sorted() == reasons.keys.sorted())
        for (line, reason) in reasons { #expect(refused[line]?.contains(reason) == true, "line \(line)") }
    }

    @Test func columnsAreMappedByHeaderOrNumber() throws {
        let named = try read("Kunde;Wert\nann;@", ["user=Kunde", "ordinary_token=Wert"]).devices
        #expect(named.map(\.user) == ["ann"] && named.map(\.ordinaryToken) == [PushToken(token)])
        #expect(try read("ann;@", ["user=1", "ordinary_token=2"]).devices == named)
        #expect(try read("user,device_token\nann,@", kind: "ordinary").devices == named)
    }

    @Test(arguments: ["", "user,token\na,@", "start_token,start_token\n@,@", "a,@", "user,value\na,@"])
    func anAmbiguousFileIsRefusedWhole(text: String) {
        #expect(throws: Fault.self) { try read(text) }
    }
}

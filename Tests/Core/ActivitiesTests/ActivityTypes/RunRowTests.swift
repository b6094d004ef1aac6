import CarillonActivityTypes
import Testing
import Wire

/// The row of a name's runs. No two fields are equal or zero, so that a missing or shifted one shows.
@Suite struct RunRowTests {
    private func word(_ value: UInt8) -> [UInt8] { [0, 0, 0, 0, 0, 0, 0, value] }

    @Test(arguments: [1, 2, 3] as [UInt8]) func everyFieldKeepsItsPlace(version: UInt8) {
        var record = RunRecord()
        (record.instance, record.usesPut, record.run, record.pastRuns) = (4, true, 5, [6])
        (record.content, record.alert, record.audience, record.attributes, record.attributesType) = (7, 8, 9, 10, 11)
        (record.notifiesUsers, record.revision, record.grownAt, record.endedAt) = (true, 12, 13, 14)
        (record.recentAlerts, record.alertIDs) = ([RunRecord.SentAlert(15, at: 16)], [17])
        var fields: [[UInt8]] = [
            [version], [0, 0, 0, 4], [1], word(5), [1], word(6), word(7), word(8), word(9), word(10), word(11),
            [1], [1], word(12), word(13), word(14), [1], word(15), word(16), [1], word(17),
        ]
        if version >= 2 {
            record.replacedRuns = [18]
            fields += [[1], word(18)]
        }
        if version >= 3 {
            record.resetRun = 19
            fields.append(word(19))
        }
        let row = Array(fields.joined())
        #expect(record.stored == row)
        #expect(RunRecord(stored: row[...]) == record)
    }
}

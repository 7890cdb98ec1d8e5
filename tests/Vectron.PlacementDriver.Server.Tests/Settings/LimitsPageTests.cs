using System.Globalization;
using System.Reflection;
using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.Server.Defences.Memory;
using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.StateMachine.Access;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Idempotency;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Server.Tests.Settings;

/// <summary>Holds the figures of the manual's page of limits to the code.</summary>
public sealed class LimitsPageTests
{
    private static readonly string[] Page =
        File.ReadAllLines(Path.Combine(Repository.Root, "docs", "reference", "limits.md"));

    [Fact]
    public void TableOfInput_StatesTheConstants()
    {
        (string Words, string Figure)[] expected =
        [
            ("a collection's name", $"{Format(TextRule.MaxBytes)} bytes"),
            ("idempotency key", $"{Format(IdempotencyKey.MaxLength)} characters"),
            ("a caller's name", $"{Format(GetPrivate(typeof(Identity), "MaxNameLength"))} bytes"),
            ("revoked names", Format(RevocationList.MaxNames)),
            ("dimension", Format(CollectionRule.MaxDimension)),
            ("shards", Format(ReshapeRule.MaxShardsPerCollection)),
            ("replicas", Format(CollectionRule.MaxReplicationFactor)),
            ("each rule", Format(GetPrivate(typeof(CollectionPlacement), "MaxListLength"))),
            ("capabilities of", Format(WorkerRule.MaxCapabilities)),
            ("a request", ByteSize.Format(Listeners.MaxMessageBytes)),
            ("a request's list", Format(RequestScanner.BaseLimit)),
            ("headers", ByteSize.Format(GetPrivate(typeof(Listeners), "MaxHeaderBytes"))),
            ("header lines", Format(GetPrivate(typeof(Listeners), "MaxHeaders"))),
            ("answer", ByteSize.Format(AnswerLimit.ClientBytes)),
            ("refusal", $"{Format(ShortText.MaxBytes)} bytes"),
            ("certificates", Format(FileSizeLimit.Pem)),
            ("a token's file", Format(FileSizeLimit.Token)),
            ("list of tokens", Format(FileSizeLimit.TokenList)),
            ("appsettings.json", Format(FileSizeLimit.Settings)),
            ("a line of a backup", ByteSize.Format(FileSizeLimit.MaxBackupLineBytes)),
            (", compressed", ByteSize.Format(RestoreRule.MaxBytes)),
            (", uncompressed", ByteSize.Format(RestoreRule.MaxDecompressedBytes)),
            ("a line of a backup", $"1/{GetPrivate(typeof(IncomingStateGuard), "LongestLinesPerHeap")}"),
            ("a compressed backup", $"1/{GetPrivate(typeof(IncomingStateGuard), "CopiesOfUpload")}"),
            ("estimated memory", $"{Math.Round(100 * GetPrivate<double>(typeof(MemoryUse), "MaxShareAfterGrowth"))} %"),
            ("segment", Format(FileSizeLimit.LogSegment)),
            ("data directory", Format(FileSizeLimit.NodeRecord)),
            ("scenario", Format(FileSizeLimit.Scenario)),
            ("vectron-worker-check", Format(FileSizeLimit.WorkerProgram)),
        ];

        ReadRows("what").Should().Equal(
            expected, (row, limit) => row[0].Contains(limit.Words, StringComparison.Ordinal) && row[1] == limit.Figure);
        GetPrivate(typeof(SnapshotLineReader), "MaxLineBytes").Should().Be(FileSizeLimit.MaxBackupLineBytes);
    }

    [Fact]
    public void TableOfLists_StatesWhatFits()
    {
        var settings = ClusterSettings.Default;

        ReadRows("list").Select(row => string.Join("; ", row)).Should().Equal(
            Describe("workers", "addresses", settings.MaxWorkers, 70, text => ListSizes.OfWorker(text, text)),
            Describe("rerankers", "addresses", settings.MaxWorkers, TextRule.MaxBytes, ListSizes.OfReranker),
            Describe("collections", "names", settings.MaxCollections, TextRule.MaxBytes, ListSizes.OfCollection));
    }

    private static string Describe(string list, string texts, int maxCount, int longBytes, Func<string, long> measure)
    {
        long CountEntries(int bytes) => AnswerLimit.GrowthBytes / measure(new string('x', bytes));
        var longestBytes = Enumerable.Range(1, TextRule.MaxBytes).Last(bytes => CountEntries(bytes) >= maxCount);
        return $"{list}; {texts} of up to {Format(longestBytes)} bytes; "
            + $"{Format(CountEntries(longBytes) / 100 * 100)} with {texts} of {Format(longBytes)} bytes";
    }

    private static IEnumerable<string[]> ReadRows(string firstHeading) => Page
        .SkipWhile(line => !line.StartsWith($"| {firstHeading} |", StringComparison.Ordinal))
        .Skip(2)
        .TakeWhile(line => line.StartsWith('|'))
        .Select(line => line.Split('|', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries));

    private static int GetPrivate(Type type, string constant) => GetPrivate<int>(type, constant);

    private static T GetPrivate<T>(Type type, string constant) =>
        (T)type.GetField(constant, BindingFlags.NonPublic | BindingFlags.Static)!.GetRawConstantValue()!;

    private static string Format(long number) => number.ToString("N0", CultureInfo.InvariantCulture);

    private static string Format(FileSizeLimit limit) => ByteSize.Format(limit.MaxBytes);
}

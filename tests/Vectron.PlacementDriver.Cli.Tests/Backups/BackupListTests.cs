using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cli.Tests.Backups;

/// <summary>Tests <c>backup list</c>, and the warnings about backups that are intact but probably the wrong choice.</summary>
public sealed class BackupListTests : IDisposable
{
    private const long PastUnixMs = 1_700_000_000_000;
    private const long FutureUnixMs = 32_000_000_000_000;

    private readonly string directory = Directory.CreateTempSubdirectory("vectron-pd-list-").FullName;

    public void Dispose() => Directory.Delete(directory, recursive: true);

    [Theory]
    [InlineData("backup-list", "table")]
    [InlineData("backup-list-json", "json")]
    public async Task List_OrdersByClusterAndIndexAndNamesDamagedFiles(string golden, string format)
    {
        _ = WriteMisleadingDirectory();

        var run = await InProcessCli.RunAsync("backup", "list", directory, "--output", format);

        GoldenOutput.ShouldEqual(golden, run with { Output = run.Output.Replace(directory, "<directory>", StringComparison.Ordinal) }, cluster: null);
    }

    [Fact]
    public async Task Newest_SkipsFutureEmptyAndDamagedBackups()
    {
        var newest = WriteMisleadingDirectory();

        var run = await InProcessCli.RunAsync("backup", "list", directory, "--newest");

        (run.ExitCode, run.Output.TrimEnd()).Should().Be((0, newest));
        run.Errors.Should().Contain("may be newer").And.Contain("index-200.jsonl is truncated");
    }

    [LinuxFact("runs mkfifo")]
    public async Task List_NamesPipesAndImpossibleTimesAndGoesOn()
    {
        _ = WriteBackup("good", 'a', index: 1);
        _ = WriteBackup("late", 'a', index: 2, clockUnixMs: long.MaxValue);
        _ = WriteBackup("early", 'a', index: 3, clockUnixMs: long.MinValue);
        using var mkfifo = Process.Start("mkfifo", [Path.Combine(directory, "pipe.jsonl")]);
        await mkfifo.WaitForExitAsync();
        _ = File.CreateSymbolicLink(Path.Combine(directory, "link.jsonl"), "pipe.jsonl");

        var run = await InProcessCli.RunAsync("backup", "list", directory, "--newest");

        run.ExitCode.Should().Be(0);
        run.Output.Should().Contain("index-1.jsonl");
        run.Errors.Should().ContainAll("pipe.jsonl is empty or not a regular file", "link.jsonl is empty", $"{long.MaxValue} is not a valid time");
    }

    [Fact]
    public async Task Newest_AmongClustersWithCollections_NeedsTheCluster()
    {
        _ = WriteBackup("20240101T100000Z", 'a', index: 900);
        var ofSecondCluster = WriteBackup("20240101T090000Z", 'b', index: 5);

        var ambiguous = await InProcessCli.RunAsync("backup", "list", directory, "--newest");
        var chosen = await InProcessCli.RunAsync("backup", "list", directory, "--newest", "--cluster", "bbb");

        (ambiguous.ExitCode, ambiguous.Output).Should().Be(((int)ExitCode.WrongUsage, ""));
        ambiguous.Errors.Should().ContainAll(new string('a', 32), new string('b', 32), "--cluster");
        (chosen.ExitCode, chosen.Output.TrimEnd()).Should().Be((0, ofSecondCluster));
    }

    [Theory]
    [InlineData(100, 5, 17)]
    [InlineData(100, 4, 33)]
    [InlineData(100, 3, 33)]
    [InlineData(120, 4, 33)]
    public async Task Newest_AfterAResetToOlderData_NamesBothFilesAndChoosesNone(
        long index, int nextWorkerId, int nextShardId)
    {
        _ = WriteBackup("20240101T090000Z", 'a', index: 90, nextIds: (nextWorkerId, nextShardId));
        var beforeReset = WriteBackup("20240101T100000Z", 'a', index, nextIds: (nextWorkerId, nextShardId));
        _ = WriteBackup("20240101T110000Z", 'a', index: 110, nextIds: (4, 17));
        var afterReset = WriteBackup("20240101T120000Z", 'a', index: 120, nextIds: (4, 17));

        var newest = await InProcessCli.RunAsync("backup", "list", directory, "--newest");
        var list = await InProcessCli.RunAsync("backup", "list", directory);

        (newest.ExitCode, newest.Output).Should().Be(((int)ExitCode.WrongUsage, ""));
        newest.Errors.Should().ContainAll(beforeReset, afterReset, "reset to older data");
        list.ExitCode.Should().Be(0);
        list.Output.Should().NotContain("newest");
        list.Errors.Should().ContainAll("warning", beforeReset, afterReset);
    }

    [Fact]
    public async Task Newest_RanksASalvagedFile_AndIgnoresTheIdsOfOtherClusters()
    {
        _ = WriteBackup("20240101T090000Z", 'b', index: 5, nextIds: (900, 900));
        _ = WriteBackup("20240101T100000Z", 'a', index: 100, nextIds: (4, 17));
        var salvaged = Path.Combine(directory, "20240101T110000Z-salvaged-1.jsonl");
        File.Move(WriteBackup("unnamed", 'a', index: 101, nextIds: (4, 33)), salvaged);

        var run = await InProcessCli.RunAsync("backup", "list", directory, "--newest", "--cluster", "aaa");

        (run.ExitCode, run.Output.TrimEnd(), run.Errors).Should().Be((0, salvaged, ""));
    }

    [Theory]
    [InlineData("", (int)ExitCode.NotFound, "has no intact backup")]
    [InlineData("missing", (int)ExitCode.WrongUsage, "does not exist")]
    public async Task List_WithoutBackups_Fails(string subdirectory, int exitCode, string message)
    {
        var run = await InProcessCli.RunAsync("backup", "list", Path.Combine(directory, subdirectory));

        run.ExitCode.Should().Be(exitCode);
        run.Errors.Should().Contain(message);
    }

    [Theory]
    [InlineData("20240101T100000Z", PastUnixMs, false)]
    [InlineData("29990101T100000Z", PastUnixMs, true)]
    [InlineData("renamed", FutureUnixMs, true)]
    public async Task Check_WarnsOfATimeInTheFuture(string namePrefix, long clockUnixMs, bool isWarned)
    {
        var run = await InProcessCli.RunAsync("backup", "check", WriteBackup(namePrefix, 'a', index: 7, clockUnixMs: clockUnixMs));

        run.ExitCode.Should().Be(0);
        run.Errors.Contains("in the future", StringComparison.Ordinal).Should().Be(isWarned);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Restore_WarnsOfABackupWithoutCollectionsBeforeItCallsTheCluster(bool hasCollection)
    {
        var file = WriteBackup("saved", 'a', index: 7, hasCollection);

        var run = await InProcessCli.RunAsync(
            "restore", file, "--yes", "--timeout", "1ms", "--address", $"127.0.0.1:{FreePorts.Take()}");

        run.Errors.Contains("holds no collections", StringComparison.Ordinal).Should().Be(!hasCollection);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Restore_WarnsOfABackupWithSignsOfALostState(bool hasSigns)
    {
        var file = WriteBackup("saved", 'a', index: 7, moreTotals: hasSigns ? "\"lostStateSigns\":{}," : "");

        var run = await InProcessCli.RunAsync(
            "restore", file, "--yes", "--timeout", "1ms", "--address", $"127.0.0.1:{FreePorts.Take()}");

        run.Errors.Contains("the place of a lost state", StringComparison.Ordinal).Should().Be(hasSigns);
    }

    [Fact]
    public async Task Restore_OfADirectory_SaysHowToChooseABackup()
    {
        var run = await InProcessCli.RunAsync(
            "restore", directory, "--yes", "--address", $"127.0.0.1:{FreePorts.Take()}");

        run.ExitCode.Should().Be(2);
        run.Errors.Should().ContainAll("is a directory", $"vectron-pd backup list {directory}", "--newest");
    }

    [Theory]
    [InlineData("--ca missing/ca.pem --cert missing/node.pem --key missing/node.pem")]
    [InlineData("--ca missing/ca.pem --token-file missing/token")]
    [InlineData("--cert missing/node.pem")]
    [InlineData("--address no:such:address")]
    public async Task ListAndCheck_IgnoreTheOptionsForCalls(string options)
    {
        var file = WriteBackup("saved", 'a', index: 1);

        var list = await InProcessCli.RunAsync(["backup", "list", directory, "--newest", .. options.Split(' ')]);
        var check = await InProcessCli.RunAsync(["backup", "check", file, .. options.Split(' ')]);

        (list.ExitCode, list.Output.TrimEnd()).Should().Be((0, file), list.ToString());
        check.ExitCode.Should().Be(0, check.ToString());
    }

    // Returns the newest intact backup. Each of the other files would be chosen by its name or its time.
    private string WriteMisleadingDirectory()
    {
        _ = WriteBackup("29990101T100000Z", 'a', index: 20);
        _ = WriteBackup("20240101T130000Z", 'b', index: 300, hasCollection: false);
        var damaged = WriteBackup("20240101T120000Z", 'a', index: 200);
        File.WriteAllLines(damaged, File.ReadAllLines(damaged)[..^1]);
        File.WriteAllText(Path.Combine(directory, "notes.txt"), "not a backup");
        File.WriteAllText(Path.Combine(directory, ".saved.jsonl.unfinished"), "{");
        return WriteBackup("20240101T110000Z", 'a', index: 100);
    }

    private string WriteBackup(
        string namePrefix,
        char uidCharacter,
        long index,
        bool hasCollection = true,
        long clockUnixMs = PastUnixMs,
        (int Worker, int Shard)? nextIds = null,
        string moreTotals = "")
    {
        var counters = nextIds is { } ids ? $"\"nextWorkerId\":{ids.Worker},\"nextShardId\":{ids.Shard}," : "";
        var uid = new string(uidCharacter, 32);
        string[] lines =
        [
            """{"format":"vectron placement driver snapshot","version":4}""",
            $$$$"""{"totals":{"appliedIndex":{{{{index}}}},{{{{counters + moreTotals}}}}"revision":3,"clockUnixMs":"""
                + $$$$"""{{{{clockUnixMs}}}},"identity":{"number":1,"uid":"{{{{uid}}}}"}}}""",
            """{"worker":{"id":1}}""",
            .. hasCollection ? ["""{"shard":{"id":1}}""", """{"collection":{"name":"docs","shardIds":[1]}}"""] : Array.Empty<string>(),
        ];
        var text = string.Concat(lines.Select(line => line + "\n"));
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
        var file = Path.Combine(directory, $"{namePrefix}-cluster-1-{uid}-node-1-index-{index}.jsonl");
        File.WriteAllText(file, $$$"""{{{text}}}{"end":{"lines":{{{lines.Length}}},"sha256":"{{{hash}}}"}}""" + "\n");
        return file;
    }
}

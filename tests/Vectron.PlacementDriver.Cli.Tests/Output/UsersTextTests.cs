using System.Diagnostics;
using System.Text.Json;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cli.Tests.Output;

/// <summary>Whatever a user can choose stays one word in a command, and one line in a log or on a terminal.</summary>
[Trait("Category", "Long")]
public sealed class UsersTextTests
{
    // A line that starts with this word was broken by a user's text.
    private const string Tail = "TAIL";
    private const string Separated = $"a\u2028{Tail}\u202e";

    [LinuxTheory("runs a POSIX shell")]
    [InlineData("my docs; echo MARK")]
    [InlineData("-x $(echo A) `echo B` \"c\" 'd' \\ ! [red] {0} *")]
    [InlineData("vectron-pd freeze leave")]
    public async Task Markers_InEveryTextOfAUser_StayText(string name)
    {
        await using var fixture = await LiveWorkersFixture.StartAsync();
        var runs = await PlantMarkersAsync(fixture, name);

        var surplus = await FindCommandsAsync(fixture, "while all its workers are up");
        surplus.Should().NotBeEmpty("{0}", await RunAsync(fixture, "doctor", "--verbose"));
        string[][] reads =
        [
            ["doctor"], ["doctor", "--verbose"], ["status"], ["moves"], ["plan"], ["scheduling"], ["history"],
            ["collections"], ["shards"], ["workers", "--wide"], ["placement", "show", "--", name],
            ["route", "docs", $"a\n{Tail}"], ["worker", "drain", $"{Separated}:1", "--dry-run"],
        ];
        foreach (var words in reads)
        {
            runs.Add(await RunAsync(fixture, words));
        }

        var shard = (await fixture.Client.GetCollectionStatusAsync(new() { Name = name })).Value.Shards[0];
        var explanation = await RunAsync(fixture, "explain", $"{shard.ShardId}");

        string[] expected = name.StartsWith('-') ? ["scrub", "--", name] : ["scrub", name];
        (await SplitInShellAsync(surplus[0])).Should().Equal(expected);
        explanation.Output.Should().Contain($"'{surplus[0]}'");
        (await FindCommandsAsync(fixture, words: "")).Should().NotContain(name);
        var texts = runs.Append(explanation).Select(run => $"{run}\n{run.Hints}").Append(fixture.Log).ToArray();
        texts.Should().Contain(text => text.Contains($"such as 'a\\u000a{Tail}'", StringComparison.Ordinal));
        texts.Should().AllSatisfy(text => text.Should().NotContainAny($"\n{Tail}", "\u2028", "\u202e"));
    }

    private static async Task<List<CliRun>> PlantMarkersAsync(LiveWorkersFixture fixture, string name)
    {
        (await fixture.Workers.CreateCollectionAsync(name)).Write(20);

        // The stopped worker gets an empty snapshot in place of this vector, so a scrub names it.
        var writes = Enumerable.Repeat($"a\n{Tail}", LiveWorkersFixture.WritesToForceCompaction);
        await fixture.RunWhileStoppedAsync(fixture.Workers[2], () => fixture.Docs.Update(writes));
        await Eventually.ResultAsync(
            () => fixture.Client.Admin.DescribeCopiesAsync(new() { Collection = name }),
            copies => !copies.Value.Shards.Any(shard => shard.NeverWritten));
        await fixture.Client.RegisterWorkerAsync(new RegisterWorkerRequest
        {
            GrpcAddress = "127.0.0.1:1",
            RaftAddress = "127.0.0.1:2",
            Region = name,
            Zone = Separated,
            Rack = name,
            Capabilities = { Separated },
        });

        string[][] changes =
        [
            ["scrub", "docs", "--rate", "100000"],
            ["scheduling", "pause", "rebalance", $"--reason={name}{Separated}"],
            ["placement", "set", "docs", "--avoid-zone", Separated, "--force", "--yes"],
        ];
        List<CliRun> runs = [];
        foreach (var words in changes)
        {
            runs.Add(await RunAsync(fixture, words));
        }

        runs.Select(run => run.ExitCode).Should().Equal([7, 0, 0], "{0}", string.Join('\n', runs));

        // The command line would run the scrub that the advice is meant to ask for.
        await fixture.Client.Admin.SetPlacementAsync(
            new() { Collection = name, Rules = new() { ReplicationFactor = 1 }, Force = true });
        return runs;
    }

    // The commands of the findings whose remedy contains the words.
    private static async Task<string[]> FindCommandsAsync(LiveWorkersFixture fixture, string words)
    {
        var report = JsonElement.Parse((await RunAsync(fixture, "doctor", "-o", "json")).Output);
        return
        [
            .. from finding in report.GetProperty("findings").EnumerateArray()
               where finding.GetProperty("remedy").GetString()!.Contains(words, StringComparison.Ordinal)
               from command in finding.GetProperty("commands").EnumerateArray()
               select command.GetString()!,
        ];
    }

    private static async Task<string[]> SplitInShellAsync(string command)
    {
        var script = $"printf '%s\\n' {command["vectron-pd ".Length..]}";
        using var shell = Process.Start(new ProcessStartInfo("sh", ["-c", script]) { RedirectStandardOutput = true })!;
        var output = await shell.StandardOutput.ReadToEndAsync();
        await shell.WaitForExitAsync();
        return output.Split('\n')[..^1];
    }

    // The options come first, because everything after "--" is an operand.
    private static Task<CliRun> RunAsync(LiveWorkersFixture fixture, params string[] words) =>
        InProcessCli.RunAsync(["--address", fixture.Address, "--timeout", "1m", .. words]);
}

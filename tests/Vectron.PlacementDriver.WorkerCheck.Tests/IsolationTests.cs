using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.WorkerCheck.Tests;

/// <summary>The program touches nothing of the user's, and leaves nothing behind.</summary>
[Trait("Category", "Long")]
public sealed class IsolationTests : IDisposable
{
    private const int Interrupt = 2;
    private const string LosePort = "{ echo 'failed to listen: bind: address already in use' >&2; exit 1; }";

    private readonly Sandbox sandbox = new();

    [LinuxFact(Sandbox.Reason)]
    public async Task Worker_GetsLoopbackATemporaryFolderAndOnlyTheCallersPath()
    {
        sandbox.WriteScript("""
            tr '\0' '\n' </proc/$$/environ >"$here/variables"
            { pwd; wc -c <.env.worker; } >"$here/folder"
            """);

        await sandbox.CheckAsync();

        var folder = File.ReadAllLines(Path.Combine(sandbox.Folder, "folder"));
        folder[0].Should().StartWith(sandbox.Temp);
        folder[1].Should().Be("0");
        sandbox.Starts.Single().Should().Match(
            "* -node-id 1 -grpc-addr 127.0.0.1:2???? -raft-addr 127.0.0.1:2???? -pd-addrs 127.0.0.1:* "
            + $"-data-dir {folder[0]}/data");

        // Where bash is the system's shell, it adds two variables of its own.
        File.ReadAllLines(Path.Combine(sandbox.Folder, "variables"))
            .Where(line => line.Split('=')[0] is not ("SHLVL" or "_"))
            .Should().BeEquivalentTo(
                $"PATH={Environment.GetEnvironmentVariable("PATH")}",
                $"TMPDIR={folder[0]}/tmp",
                "VECTRON_SEGMENT_ASYNC_INDEX=0",
                "VECTRON_SEGMENT_SEARCH_MAX_FANOUT=0",
                "VECTRON_LOGDB_PROFILE=tiny",
                "VECTRON_RAFT_PROPOSE_RETRIES=0",
                "VECTRON_RAFT_PROPOSE_TIMEOUT_MS=120000",
                "GOTRACEBACK=all");
    }

    [LinuxTheory(Sandbox.Reason)]
    [InlineData(Interrupt)]
    [InlineData(Signals.Terminate)]
    [InlineData(Signals.HangUp)]
    public async Task Signal_DuringAHangingCall_KillsTheWorkerAndRemovesItsFolder(int signal)
    {
        sandbox.WriteStandIn(Defect.HangsAtNegativeK, before: """ln -sfn "$PWD" "$here/home" """);
        var running = sandbox.CheckAsync("14");
        await Eventually.TrueAsync(() => File.Exists(Path.Combine(sandbox.Folder, "home", StandInWorker.HangMarker)));

        sandbox.SignalCheck(signal);

        (await running).Should().Be(
            new CheckOutput(130, "", "vectron-worker-check: interrupted; the workers are stopped\n"));
        sandbox.AssertNothingIsLeft();
    }

    [LinuxFact(Sandbox.Reason)]
    public async Task CtrlC_DuringTheTrialStart_IsNoRefusal()
    {
        sandbox.WriteScript("""touch "$here/started"; exec tail -f /dev/null""");
        var running = sandbox.CheckAsync();
        await Eventually.TrueAsync(() => File.Exists(Path.Combine(sandbox.Folder, "started")));

        sandbox.SignalCheck(Interrupt);

        (await running).ExitCode.Should().Be(130);
        sandbox.AssertNothingIsLeft();
    }

    [LinuxFact(Sandbox.Reason)]
    public async Task TakenPort_InTheTrialAndInARecipe_IsReplaced()
    {
        sandbox.WriteStandIn(before: $"""case $(wc -l <"$here/starts") in 1 | 3) {LosePort} ;; esac""");

        var run = await sandbox.CheckAsync("14");

        run.Changes.Should().Equal("14 works: bad queries do no harm");
        sandbox.Starts.Select(start => start.Split(' ')[4]).Should().HaveCount(4).And.OnlyHaveUniqueItems();
        sandbox.AssertNothingIsLeft();
    }

    [LinuxFact(Sandbox.Reason)]
    public async Task TakenPort_AtEveryAttempt_LeavesTheChangeUntested()
    {
        sandbox.WriteStandIn(before: $"""[ $(wc -l <"$here/starts") = 1 ] || {LosePort}""");

        var run = await sandbox.CheckAsync("14");

        run.Changes.Should().ContainSingle().Which.Should().Match("14 untested: *address already in use");
        run.ExitCode.Should().Be(3);
    }

    public void Dispose() => sandbox.Dispose();
}

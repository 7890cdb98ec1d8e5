using System.Diagnostics.CodeAnalysis;
using Grpc.Net.Client;

namespace Vectron.PlacementDriver.WorkerCheck.Lab;

/// <summary>A throw-away worker. This file has its list, its starts and its stops.</summary>
[SuppressMessage("Design", "CA1001", Justification = "KillAsync releases the process and the channel of each start.")]
internal sealed partial class LabWorker(
    WorkerLab lab, DriverRecord record, WorkerHome home, (string Name, string Value)[] variables)
{
    private const int PanicExitCode = 2;
    private const int KilledExitCode = 137;

    private static readonly TimeSpan DumpLimit = TimeSpan.FromSeconds(60);

    private static readonly (string, string)[] CommonVariables =
    [
        // The manual's two settings.
        ("VECTRON_SEGMENT_ASYNC_INDEX", "0"),
        ("VECTRON_SEGMENT_SEARCH_MAX_FANOUT", "0"),
        ("VECTRON_LOGDB_PROFILE", "tiny"),

        // Recipes count log entries, so a slow write must not be proposed twice.
        ("VECTRON_RAFT_PROPOSE_RETRIES", "0"),
        ("VECTRON_RAFT_PROPOSE_TIMEOUT_MS", "120000"),
        ("GOTRACEBACK", "all"),
    ];

    // Both are null while the worker is stopped.
    private LabProcess? process;
    private GrpcChannel? channel;

    public int Id => record.Id;

    public DriverRecord Record => record;

    public WorkerHome Home => home;

    public LabProcess Process => process ?? throw new InvalidOperationException($"worker {Id} is stopped");

    /// <summary>Lists a new shard of which this worker is the only member.</summary>
    public LabWorker Host(ulong shard, string distance = ListedShard.Euclidean)
    {
        record.List(new ListedShard(shard, distance, [record], Bootstrap: true));
        return this;
    }

    /// <summary>Lists another worker's shard, which this worker then runs while it waits to be added.</summary>
    public LabWorker PrepareToJoin(ulong shard, LabWorker leader)
    {
        record.List(leader.Record.Shards[shard] with { Members = [leader.Record], Bootstrap = false });
        return this;
    }

    /// <summary>Starts the worker, and waits until it has registered.</summary>
    /// <param name="limit">How long to wait, if not the usual time.</param>
    /// <param name="extraVariables">Variables for this start only.</param>
    public async Task StartAsync(TimeSpan? limit = null, params (string Name, string Value)[] extraVariables)
    {
        string[] flags =
        [
            "-node-id", $"{Id}", "-grpc-addr", record.GrpcAddress, "-raft-addr", record.RaftAddress,
            "-pd-addrs", lab.DriverAddress, "-data-dir", home.DataPath,
        ];
        record.ForgetReports();
        process = new LabProcess(lab.Program, flags, [.. CommonVariables, .. variables, .. extraVariables], home);
        channel = LabChannel.Open(record.GrpcAddress);
        await lab.WaitUntilAsync(
            $"worker {Id} registers", () => Task.FromResult(record.Capabilities is not null), limit);
    }

    /// <summary>Kills the worker, if it runs.</summary>
    public async Task KillAsync()
    {
        using var killed = process;
        using var closed = channel;
        (process, channel) = (null, null);
        if (killed is not null)
        {
            await killed.KillAsync();
        }
    }

    /// <summary>Kills the worker, starts it again, and waits until all its shards serve.</summary>
    public async Task RestartAsync()
    {
        await KillAsync();
        foreach (var shard in record.Shards.Values)
        {
            record.List(shard with { Bootstrap = false });
        }

        await StartAsync();
        await WaitUntilReadyAsync();
    }

    /// <summary>Ends the worker with SIGQUIT, and waits until its log holds the whole dump of its goroutines.</summary>
    public async Task DumpGoroutinesAsync()
    {
        Process.Quit();
        if (!await WaitForExitAsync(DumpLimit))
        {
            throw new UntestedException($"waited {DumpLimit.TotalSeconds} s until worker {Id} exits at SIGQUIT");
        }

        await KillAsync();
    }

    /// <summary>Returns the most memory that the worker has had since its start, in MB.</summary>
    public async Task<double> ReadPeakMegabytesAsync()
    {
        if (Process.ReadPeakMegabytes() is { } peak)
        {
            return peak;
        }

        await WaitForExitAsync(ExitDelay);
        ThrowIfExited();
        throw new UntestedException($"/proc does not show the peak memory of worker {Id}");
    }

    /// <summary>Throws if the worker has ended although no recipe stopped it. Only a panic counts as a crash.</summary>
    public void ThrowIfExited()
    {
        switch (process?.ExitCode)
        {
            case PanicExitCode:
                throw new WorkerCrashException($"worker {Id} crashed{home.QuoteLog()}");
            case KilledExitCode:
                throw new UntestedException($"worker {Id} was killed, perhaps for lack of memory");
            case { } code:
                throw new UntestedException($"worker {Id} exited with {code}{home.QuoteLog()}");
        }
    }

    private async Task<bool> WaitForExitAsync(TimeSpan limit)
    {
        try
        {
            await Process.Exit.WaitAsync(limit, lab.Closing);
            return true;
        }
        catch (TimeoutException)
        {
            return false;
        }
    }
}

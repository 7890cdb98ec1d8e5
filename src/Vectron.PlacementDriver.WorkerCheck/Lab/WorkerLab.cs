using System.Diagnostics;

namespace Vectron.PlacementDriver.WorkerCheck.Lab;

/// <summary>
/// A driver, a temporary folder and throw-away workers. Disposal kills the workers and removes the folder.
/// </summary>
internal sealed class WorkerLab : IAsyncDisposable
{
    /// <summary>How many labs a check may use, if other processes keep taking its workers' ports.</summary>
    public const int MaxAttempts = 5;

    private const long MinFreeBytes = 1 << 20;

    private static readonly TimeSpan DefaultLimit = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private readonly List<LabWorker> workers = [];
    private readonly LabDriver driver;
    private readonly string folder;
    private readonly CancellationTokenSource closing;

    private WorkerLab(string program, LabDriver driver, CancellationToken stop)
    {
        Program = program;
        this.driver = driver;
        folder = CreateFolder();
        closing = CancellationTokenSource.CreateLinkedTokenSource(stop);
        Closing = closing.Token;
    }

    /// <summary>The full path of the worker's program.</summary>
    public string Program { get; }

    public string DriverAddress => driver.Address;

    public IReadOnlyList<LabWorker> Workers => workers;

    /// <summary>Ends all waits and calls, at Ctrl+C or when the recipe is over.</summary>
    public CancellationToken Closing { get; }

    public static async Task<WorkerLab> OpenAsync(string program, CancellationToken stop)
    {
        var driver = await LabDriver.StartAsync(stop);
        try
        {
            return new WorkerLab(program, driver, stop);
        }
        catch
        {
            await driver.DisposeAsync();
            throw;
        }
    }

    /// <summary>Prepares a worker, without starting it. Ids count from 1.</summary>
    /// <param name="variables">Variables that it gets at every start.</param>
    public LabWorker AddWorker(params (string Name, string Value)[] variables)
    {
        var id = workers.Count + 1;
        var record = new DriverRecord(id, WorkerPorts.TakeAddress(), WorkerPorts.TakeAddress());
        var worker = new LabWorker(this, record, WorkerHome.Create(folder, id), variables);
        driver.Add(record);
        workers.Add(worker);
        return worker;
    }

    /// <summary>Starts a worker that is the only member of shard 1, and waits until it serves.</summary>
    public async Task<LabWorker> StartSingleAsync(
        string distance = ListedShard.Euclidean, params (string Name, string Value)[] variables)
    {
        var worker = AddWorker(variables).Host(1, distance);
        await worker.StartAsync();
        await worker.WaitUntilReadyAsync();
        return worker;
    }

    /// <summary>Polls until a condition holds. The exit of any worker ends the wait.</summary>
    /// <param name="goal">Completes "waited 60 s until".</param>
    /// <param name="condition">The condition.</param>
    /// <param name="limit">How long to try, if not 60 s.</param>
    public async Task WaitUntilAsync(string goal, Func<Task<bool>> condition, TimeSpan? limit = null)
    {
        var patience = limit ?? DefaultLimit;
        var stopwatch = Stopwatch.StartNew();
        while (true)
        {
            workers.ForEach(worker => worker.ThrowIfExited());
            if (await condition())
            {
                return;
            }

            if (stopwatch.Elapsed > patience)
            {
                throw new UntestedException($"waited {patience.TotalSeconds} s until {goal}");
            }

            await Task.Delay(PollInterval, Closing);
        }
    }

    /// <summary>Whether another process took a port before a worker could listen on it.</summary>
    public bool HasLostPort() => workers.Any(worker => worker.Home.LogContains("address already in use"));

    /// <summary>
    /// Says that the disk has filled up; null if it has not. Logs may then lack lines, and a crash proves nothing.
    /// </summary>
    public string? DescribeFullDisk()
    {
        var isFull = new DriveInfo(folder).AvailableFreeSpace < MinFreeBytes
            || workers.Any(worker => worker.Home.LogContains("no space left on device"));
        return isFull ? $"{Path.GetTempPath()} is full; free some space, or set TMPDIR" : null;
    }

    /// <summary>Kills all workers for good. Their logs are then complete.</summary>
    public async Task StopWorkersAsync()
    {
        await closing.CancelAsync();
        await Task.WhenAll(workers.Select(worker => worker.KillAsync()));
    }

    public async ValueTask DisposeAsync()
    {
        await StopWorkersAsync();
        await driver.DisposeAsync();
        closing.Dispose();
        Directory.Delete(folder, recursive: true);
    }

    private static string CreateFolder()
    {
        try
        {
            // TMPDIR may be relative, and the workers have another working folder.
            return Path.GetFullPath(Directory.CreateTempSubdirectory("vectron-worker-check-").FullName);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new IOException($"cannot create a folder in {Path.GetTempPath()}; set TMPDIR: {e.Message}", e);
        }
    }
}

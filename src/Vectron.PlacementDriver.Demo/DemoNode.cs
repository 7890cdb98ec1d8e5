using System.Diagnostics;

namespace Vectron.PlacementDriver.Demo;

/// <summary>A real node with the default timeouts, in a process of its own.</summary>
/// <param name="id">The node's id.</param>
/// <param name="ports">The ports of all nodes.</param>
/// <param name="folder">Receives the node's data and its log.</param>
/// <param name="reportFailure">Is told the cause if the node exits although the demo has not killed it.</param>
internal sealed class DemoNode(int id, PortBlock ports, string folder, Action<string> reportFailure)
{
    // A node logs these words once it has opened all its ports.
    private const string ListeningMessage = "clients connect to";

    // Null before the first start, and after a kill.
    private Process? process;

    // The task that copies the process's output to the log, and reports an unexpected exit.
    private Task watching = Task.CompletedTask;

    // KillAsync sets this, so that the watching task expects the exit.
    private volatile bool isKilled;

    public ulong Id => (ulong)id;

    public string GrpcAddress => $"{ports.Grpc(id)}";

    public string HttpAddress => $"{ports.Http(id)}";

    /// <summary>Starts the node, and waits until it listens. Before that, a call could reach another program.</summary>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        var members = DemoCluster.NodeIds.Select(member => $"{member}:{ports.Raft(member)}");
        string[] flags =
        [
            "-node-id", $"{id}",
            "-initial-members", string.Join(',', members),
            "-grpc-addr", GrpcAddress,
            "-raft-addr", $"{ports.Raft(id)}",
            "-http-addr", HttpAddress,
            "-data-dir", folder,
            "-log-format", "text",
            "-shards-per-collection", "16",
        ];
        var listening = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        isKilled = false;
        process = Process.Start(BuiltPrograms.CreateNodeStartInfo(flags))!;
        watching = WatchAsync(process, listening);
        try
        {
            await listening.Task.WaitAsync(DemoCluster.Patience, cancellationToken);
        }
        catch (TimeoutException)
        {
            throw new DemoException($"node {id} did not open its ports within {DemoCluster.Patience.TotalSeconds} s.");
        }
    }

    /// <summary>Ends the node as <c>kill -9</c> does, if it runs. Its data stays.</summary>
    public async Task KillAsync()
    {
        if (process is null)
        {
            return;
        }

        isKilled = true;
        process.Kill();
        await process.WaitForExitAsync();
        await watching;
        process.Dispose();
        process = null;
    }

    // Copies the node's output to its log until the node exits.
    private async Task WatchAsync(Process node, TaskCompletionSource listening)
    {
        try
        {
            await using var log = new StreamWriter(Path.Combine(folder, $"node-{id}.log"), append: true);
            log.AutoFlush = true;
            var readingErrors = node.StandardError.ReadToEndAsync();
            while (await node.StandardOutput.ReadLineAsync() is { } line)
            {
                await log.WriteLineAsync(line);
                if (line.Contains(ListeningMessage, StringComparison.Ordinal))
                {
                    listening.TrySetResult();
                }
            }

            var errors = await readingErrors;
            await log.WriteAsync(errors);
            await node.WaitForExitAsync();
            if (!isKilled)
            {
                reportFailure($"node {id} exited with code {node.ExitCode}.\n{errors}".TrimEnd());
            }
        }
        catch (IOException failure)
        {
            reportFailure($"the log of node {id} cannot be written: {failure.Message}");
        }
    }
}

namespace Vectron.PlacementDriver.Demo;

/// <summary>Runs the tour on a temporary cluster, and cleans up however it ends.</summary>
internal static class DemoRun
{
    // After a failure, the demo waits this long for a stop signal before it reports the failure. Ctrl-C also reaches
    // the nodes, and a node can exit before the demo has handled its own signal.
    private static readonly TimeSpan SignalDelay = TimeSpan.FromSeconds(2);

    /// <summary>Returns after the tour, or when the user stops the demo.</summary>
    /// <exception cref="DemoException">The demo failed. The folder with the nodes' logs is kept.</exception>
    public static async Task RunAsync(bool keepsCluster, CancellationToken stop)
    {
        using var ports = PortBlock.Reserve();
        var folder = CreateFolder();
        try
        {
            await using var cluster = new DemoCluster(ports, folder);
            await cluster.SuperviseAsync(token => PresentAsync(cluster, keepsCluster, token), stop);
        }
        catch (Exception failure)
        {
            await Task.Delay(SignalDelay, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!stop.IsCancellationRequested)
            {
                throw new DemoException($"{failure.Message}\nThe nodes are stopped. Their logs are in {folder}");
            }
        }

        Directory.Delete(folder, recursive: true);
    }

    private static async Task PresentAsync(DemoCluster cluster, bool keepsCluster, CancellationToken cancellationToken)
    {
        await new Tour(cluster, cancellationToken).RunAsync();
        if (!keepsCluster)
        {
            Console.WriteLine("To explore the cluster and its web page, run this again with '-- --keep'.");
            return;
        }

        var node = cluster.Nodes[0];
        var cli = BuiltPrograms.FormatCliCommand();
        Console.WriteLine($"""
            Open http://{node.HttpAddress} for the web page. In another terminal, try:

              {cli} --address {node.GrpcAddress} status
              {cli} --address {node.GrpcAddress} shards {Tour.Collection}

            Press Ctrl-C to stop the cluster and delete its data.
            """);
        await Task.Delay(Timeout.InfiniteTimeSpan, cancellationToken);
    }

    private static string CreateFolder()
    {
        try
        {
            return Directory.CreateTempSubdirectory("vectron-demo-").FullName;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new DemoException(
                $"it cannot create a folder in {Path.GetTempPath()}: {failure.Message}\nSet TMPDIR to another folder.");
        }
    }
}

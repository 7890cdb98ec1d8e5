using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography.X509Certificates;
using Grpc.Core;
using Grpc.Net.Client;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Benchmarks.Security;

/// <summary>
/// Replaces the certificates of three real node processes, one at a time, while clients keep calling every node.
/// Reports how long it took until every client saw the new certificate, and how many calls failed.
/// </summary>
internal static class RotationScenario
{
    private const int ClientCount = 8;

    public static async Task RunAsync(int rotations)
    {
        await using var cluster = SecureCluster.Start();
        await Task.WhenAll(cluster.Nodes.Select(node => node.WaitUntilReadyAsync()));
        var seenSerials = new ConcurrentDictionary<(int Client, ulong Node), string>();
        var (callCount, failures) = (0, new ConcurrentQueue<string>());
        using var stop = new CancellationTokenSource();
        var clients = Enumerable.Range(0, ClientCount).SelectMany(client => cluster.Nodes.Select(node => Task.Run(async () =>
        {
            using var certificate = cluster.Authority.IssueCertificate("vectron://7/gateway/edge");
            using var channel = GrpcChannel.ForAddress($"https://{node.Addresses.Grpc}", new GrpcChannelOptions
            {
                HttpHandler = cluster.Authority.CreateHttpHandler(certificate, presented => seenSerials[(client, node.NodeId)] = presented.SerialNumber),
                DisposeHttpClient = true,
            });
            var placementClient = new PlacementService.PlacementServiceClient(channel);
            while (!stop.IsCancellationRequested)
            {
                try
                {
                    await placementClient.ListCollectionsAsync(new ListCollectionsRequest(), cancellationToken: CancellationToken.None);
                    Interlocked.Increment(ref callCount);
                }
                catch (RpcException failure)
                {
                    failures.Enqueue($"{failure.StatusCode}: {failure.Status.Detail}");
                }

                await Task.Delay(TimeSpan.FromMilliseconds(5), CancellationToken.None);
            }
        }))).ToList();

        var rotationSeconds = new List<double>();
        for (var i = 0; i < rotations; i++)
        {
            var node = cluster.Nodes[i % cluster.Nodes.Count];
            var (path, _) = cluster.Authority.IssueCertificateFiles($"node-{node.NodeId}", $"vectron://7/peer/{node.NodeId}");
            using var newCertificate = X509CertificateLoader.LoadCertificateFromFile(path);
            var startTimestamp = Stopwatch.GetTimestamp();
            using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(10));
            while (!Enumerable.Range(0, ClientCount).All(client => seenSerials.GetValueOrDefault((client, node.NodeId)) == newCertificate.SerialNumber))
            {
                await timer.WaitForNextTickAsync();
            }

            rotationSeconds.Add(Stopwatch.GetElapsedTime(startTimestamp).TotalSeconds);
        }

        await stop.CancelAsync();
        await Task.WhenAll(clients);
        foreach (var failure in failures.Distinct().Take(5))
        {
            Console.WriteLine(failure);
        }

        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{rotations} rotations under load: all clients saw the new certificate after {rotationSeconds.Average():F2} s on average, at most {rotationSeconds.Max():F2} s; {callCount} calls, {failures.Count} failed"));
    }
}

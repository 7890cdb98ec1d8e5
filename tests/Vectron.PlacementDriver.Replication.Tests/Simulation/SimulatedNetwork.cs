using System.Net.Sockets;
using Grpc.Core;

namespace Vectron.PlacementDriver.Replication.Tests.Simulation;

/// <summary>
/// Simulates gRPC calls between nodes. Every message has a random latency, and a few are very slow. Each direction of a
/// link can be cut separately. Cancelling a call does not undo its effects. A call to a dead process is refused. If the
/// called process dies during a call, the call is reset. If a request or response is lost, the call ends at its
/// deadline.
/// </summary>
internal sealed class SimulatedNetwork(EventLoop loop, Func<ulong, SimulatedNode?> findNode)
{
    private readonly EventLoop loop = loop;
    private readonly Func<ulong, SimulatedNode?> findNode = findNode;
    private readonly HashSet<(ulong From, ulong To)> cutLinks = [];
    private readonly TimeSpan maxLatency = loop.NextDuration(1, 20);
    private readonly double slowCallProbability = loop.Random.NextDouble() * 0.03;

    /// <summary>Cuts or restores one direction of a link.</summary>
    public void SetCut(ulong from, ulong to, bool isCut) => _ = isCut ? cutLinks.Add((from, to)) : cutLinks.Remove((from, to));

    /// <summary>Restores all links.</summary>
    public void Heal() => cutLinks.Clear();

    /// <summary>Sends a request to a node, runs the handler there, and returns the handler's response.</summary>
    public Task<T> CallAsync<T>(
        SimulatedProcess from, ulong to, string callName, TimeSpan deadline,
        Func<SimulatedNode, CancellationToken, Task<T>> handler, CancellationToken cancellationToken)
    {
        var call = new Call<T>(this, from, to, callName, handler);
        call.Start(deadline, cancellationToken);
        return call.Response;
    }

    private TimeSpan NextLatency() => loop.NextBool(slowCallProbability) ? loop.NextDuration(200, 1_500) : loop.NextDuration(0.1, maxLatency.TotalMilliseconds);

    private static RpcException CreateRpcException(StatusCode code, string detail, Exception? cause = null) =>
        new(new Status(code, detail, cause));

#pragma warning disable CA1001 // It holds no system resources and lives as long as the simulation.
    private sealed class Call<T>(
        SimulatedNetwork network, SimulatedProcess from, ulong to, string callName, Func<SimulatedNode, CancellationToken, Task<T>> handler)
    {
        private readonly TaskCompletionSource<T> response = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly CancellationTokenSource serverCancellation = new();
        private readonly EventLoop loop = network.loop;
        private CancellationTokenRegistration registration;
        private SimulatedEvent? deadlineEvent;

        public Task<T> Response => response.Task;

        public void Start(TimeSpan timeout, CancellationToken cancellationToken)
        {
            deadlineEvent = loop.Schedule(timeout, from, "deadline", (long)to, () => Abort(StatusCode.DeadlineExceeded));
            registration = cancellationToken.UnsafeRegister(_ => Abort(StatusCode.Cancelled), null);
            _ = loop.Schedule(network.NextLatency(), null, callName, LinkId, DeliverRequest);
        }

        private long LinkId => (long)((from.NodeId * 10) + to);

        private void DeliverRequest()
        {
            if (network.cutLinks.Contains((from.NodeId, to)))
            {
                return; // The request is lost.
            }

            if (network.findNode(to) is not { } node)
            {
                SendError(CreateRpcException(StatusCode.Unavailable, "refused", new SocketException((int)SocketError.ConnectionRefused)));
                return;
            }

            _ = loop.Schedule(TimeSpan.Zero, node.Process, "serve", LinkId, () => loop.RunInBackground(ServeAsync(node)));
        }

        private async Task ServeAsync(SimulatedNode node)
        {
            var handlerTask = InvokeHandlerAsync(node);
            _ = await Task.WhenAny(handlerTask, node.Process.Exited);
            if (!node.Process.IsAlive)
            {
                SendError(CreateRpcException(StatusCode.Unavailable, "reset"));
                return;
            }

            try
            {
                var value = await handlerTask;
                _ = loop.Schedule(network.NextLatency(), from, "response", LinkId, () => DeliverResponse(() => response.TrySetResult(value)));
            }
            catch (RpcException failure)
            {
                SendError(CreateRpcException(failure.StatusCode, failure.Status.Detail));
            }
            catch (OperationCanceledException)
            {
                SendError(CreateRpcException(StatusCode.Cancelled, "cancelled"));
            }
        }

        // gRPC errors and cancellations go back to the caller. Any other exception is a bug and fails the simulation.
        private async Task<T> InvokeHandlerAsync(SimulatedNode node)
        {
            try
            {
                return await handler(node, serverCancellation.Token);
            }
            catch (Exception failure) when (failure is not (RpcException or OperationCanceledException))
            {
                loop.Fail(failure);
                throw;
            }
        }

        private void SendError(RpcException failure) =>
            _ = loop.Schedule(network.NextLatency(), from, "failed", LinkId, () => DeliverResponse(() => response.TrySetException(failure)));

        private void DeliverResponse(Action complete)
        {
            if (!network.cutLinks.Contains((to, from.NodeId)))
            {
                deadlineEvent?.Cancel();
                _ = registration.Unregister();
                complete();
            }
        }

        private void Abort(StatusCode code)
        {
            deadlineEvent?.Cancel();
            if (response.TrySetException(CreateRpcException(code, "aborted by the caller")))
            {
                _ = loop.Schedule(network.NextLatency(), null, "abort", LinkId, serverCancellation.Cancel);
            }
        }
    }
}

using System.Net;
using System.Net.Sockets;
using Vectron.PlacementDriver.Platform.Connections;

namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>
/// Finds out whether a peer's port refuses connections. The probe sends no bytes, so a live peer has nothing to warn
/// about, with or without TLS.
/// </summary>
internal sealed class PortProbe(ReplicationOptions options, TimeProvider time)
{
    private const int MaxConnections = 3;

    private enum ConnectionOutcome
    {
        Refused,
        Dropped,
        KeptOpen,
    }

    /// <summary>
    /// Returns true only if the connection is refused. A timeout or any other error gives false, because the peer's
    /// process may still be running.
    /// </summary>
    public async Task<bool> IsRefusedAsync(PeerAddress address, CancellationToken cancellationToken)
    {
        // Give up after the shortest election timeout. The probe serves to start an election early, and by then the
        // ordinary election timers begin to expire.
        using var timeout = new CancellationTokenSource(options.Timings.ElectionTimeoutMin, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
        try
        {
            // The kernel closes the sockets of a dying process one by one, so its port may accept a last connection
            // and then drop it. Only such a drop leads to another attempt.
            for (var attempt = 0; attempt < MaxConnections; attempt++)
            {
                var outcome = await ConnectOnceAsync(address, linked.Token);
                if (outcome != ConnectionOutcome.Dropped)
                {
                    return outcome == ConnectionOutcome.Refused;
                }
            }

            // Every connection was dropped, but none was refused.
            return false;
        }
        catch (SocketException)
        {
            return false;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return false;
        }
    }

    // The lookup is a fresh one, because a refusal at an outdated address says nothing about the peer.
    private static async ValueTask<Stream> LookUpAndDialAsync(DnsEndPoint peer, CancellationToken cancellationToken)
    {
        var addresses = await NameResolver.LookUpAsync(peer.Host).WaitAsync(cancellationToken);
        return await Dialer.DialAsync(addresses, peer.Port, cancellationToken);
    }

    private async Task<ConnectionOutcome> ConnectOnceAsync(PeerAddress address, CancellationToken cancellationToken)
    {
        var dial = options.ConnectCallback ?? LookUpAndDialAsync;
        try
        {
            await using var connection = await dial(new DnsEndPoint(address.Host, address.Port), cancellationToken);
            var staysOpen = await StaysOpenAsync(connection, cancellationToken);
            return staysOpen ? ConnectionOutcome.KeptOpen : ConnectionOutcome.Dropped;
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.ConnectionRefused)
        {
            return ConnectionOutcome.Refused;
        }
        catch (Exception e) when (e is IOException or SocketException { SocketErrorCode: SocketError.ConnectionReset })
        {
            return ConnectionOutcome.Dropped;
        }
    }

    private async Task<bool> StaysOpenAsync(Stream connection, CancellationToken cancellationToken)
    {
        using var wait = new CancellationTokenSource(options.Timings.HeartbeatInterval, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, wait.Token);
        try
        {
            // A read returns 0 bytes if the peer closes the connection.
            var bytesRead = await connection.ReadAsync(new byte[1], linked.Token);
            return bytesRead > 0;
        }
        catch (OperationCanceledException) when (wait.IsCancellationRequested)
        {
            // The connection is still open after a whole heartbeat interval.
            return true;
        }
    }
}

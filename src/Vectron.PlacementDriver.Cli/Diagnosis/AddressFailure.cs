using System.Net.Sockets;
using System.Security.Authentication;
using Grpc.Core;
using Vectron.PlacementDriver.Platform.Connections;

namespace Vectron.PlacementDriver.Cli.Diagnosis;

/// <summary>Why an address on the command line gave no status.</summary>
/// <param name="Address">The address.</param>
/// <param name="Kind">The kind of failure: one of this type's constants.</param>
/// <param name="Detail">What the node or the system said; may be empty.</param>
internal sealed record AddressFailure(string Address, string Kind, string Detail = "")
{
    /// <summary>The host name cannot be resolved.</summary>
    public const string NoSuchName = "no such name";

    /// <summary>The name servers were silent or reported an error, so no connection was tried.</summary>
    public const string Lookup = "no address";

    /// <summary>What to do if the name servers fail.</summary>
    public const string LookupAdvice = "check the name servers in this machine's /etc/resolv.conf. "
        + "If the first is silent, each lookup takes 5 s, and 'options timeout:1' there shortens that";

    /// <summary>The connection was refused, or the program there refused the call.</summary>
    public const string Refused = "refused";

    /// <summary>The time ran out, or the connection ended without an answer.</summary>
    public const string NoAnswer = "no answer";

    /// <summary>The handshake failed, or only one side uses TLS.</summary>
    public const string Tls = "TLS";

    /// <summary>Whether the connection was accepted, and then closed without an answer.</summary>
    public bool WasClosed { get; init; }

    /// <summary>Interprets the failure of a client that knows only this address.</summary>
    /// <param name="address">The address.</param>
    /// <param name="rpc">The attempt that the client reports; null if none ended in time.</param>
    /// <param name="detail">The client's description of that attempt.</param>
    public static AddressFailure Of(string address, RpcException? rpc, string detail)
    {
        if (rpc is null)
        {
            return new AddressFailure(address, NoAnswer);
        }

        if (ConnectionErrors.FindUnansweredLookup(rpc) is { } lookup)
        {
            return new AddressFailure(address, Lookup, lookup);
        }

        if (rpc.StatusCode == StatusCode.DeadlineExceeded)
        {
            return new AddressFailure(address, NoAnswer, rpc.Status.Detail);
        }

        if (ConnectionErrors.IsUnknownHost(rpc))
        {
            return new AddressFailure(address, NoSuchName);
        }

        var causes = ConnectionErrors.GetCauses(rpc).ToArray();
        if (causes.Any(cause => cause is SocketException { SocketErrorCode: SocketError.ConnectionRefused }))
        {
            return new AddressFailure(address, Refused);
        }

        // Only a status that this side made up has a cause.
        if (causes.Length == 0)
        {
            return new AddressFailure(address, Refused, $"{rpc.StatusCode}: {rpc.Status.Detail}".TrimEnd(':', ' '));
        }

        // The client describes the faults that it knows, after the address.
        var prefix = $"{address}: ";
        var isDescribed = detail.StartsWith(prefix, StringComparison.Ordinal);
        var reason = isDescribed ? detail[prefix.Length..] : ConnectionErrors.GetPlainDetail(rpc);
        var isTls = ConnectionErrors.IsServerTlsOnly(rpc) || causes.Any(cause => cause is AuthenticationException);

        // A connection that ends during the TLS handshake is reported as a plain IOException.
        var wasClosed = ConnectionErrors.WasClosedWithoutResponse(rpc) || causes[^1].GetType() == typeof(IOException);
        return new AddressFailure(address, isTls ? Tls : NoAnswer, reason) { WasClosed = wasClosed };
    }

    /// <summary>Returns a text such as "pd1:6001: refused".</summary>
    public string Describe() => Detail.Length == 0 ? $"{Address}: {Kind}" : $"{Address}: {Kind} ({Detail})";
}

using System.Globalization;

namespace Vectron.PlacementDriver.Shared;

/// <summary>Parses <c>host:port</c>. The state machine validates commands with this, so its results must never change.</summary>
internal static class AddressParser
{
    /// <summary>Splits an address at its last colon. Each kind of address has its own rule for the host.</summary>
    /// <returns>The host as written, with any brackets, and the port; 0 unless that is a number from 1 to 65535.</returns>
    public static (string Host, int Port) Split(string address) => address.LastIndexOf(':') is >= 0 and var colon
        ? (address[..colon], ushort.TryParse(address.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var port) ? port : 0)
        : (address, 0);
}

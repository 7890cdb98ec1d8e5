using System.Globalization;

namespace Vectron.PlacementDriver.TextFormats;

/// <summary>Parses <c>host:port</c>. The state machine validates commands with this, so its results must never change.</summary>
public static class AddressParser
{
    /// <summary>Splits an address at its last colon. Each kind of address has its own rule for the host.</summary>
    /// <returns>
    /// The host as written, with any brackets, and the port. The port is 0 if it is missing or not a number from 1 to
    /// 65535.
    /// </returns>
    public static (string Host, int Port) Split(string address)
    {
        var colon = address.LastIndexOf(':');
        if (colon < 0)
        {
            return (address, 0);
        }

        var portText = address.AsSpan(colon + 1);
        var isPort = ushort.TryParse(portText, NumberStyles.None, CultureInfo.InvariantCulture, out var port);
        return (address[..colon], isPort ? port : 0);
    }
}

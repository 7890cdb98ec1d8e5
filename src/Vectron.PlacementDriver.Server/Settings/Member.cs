using System.Diagnostics.CodeAnalysis;
using System.Globalization;

namespace Vectron.PlacementDriver.Server.Settings;

/// <summary>One entry of <c>-initial-members</c>.</summary>
/// <param name="NodeId">The node's id, at least 1.</param>
/// <param name="RaftAddress">The address that the other nodes connect to.</param>
internal sealed record Member(ulong NodeId, HostPort RaftAddress)
{
    /// <summary>Describes the format that <see cref="TryParse"/> accepts, for error messages.</summary>
    public const string FormatDescription = "id:host:port with an id from 1 to 18446744073709551615";

    /// <summary>Parses <c>id:host:port</c>.</summary>
    public static bool TryParse(string text, [NotNullWhen(true)] out Member? member)
    {
        member = null;
        if (text.Split(':', 2) is not [var idText, var addressText])
        {
            return false;
        }

        if (!ulong.TryParse(idText, NumberStyles.None, CultureInfo.InvariantCulture, out var id) || id == 0)
        {
            return false;
        }

        if (!HostPort.TryParse(addressText, out var address))
        {
            return false;
        }

        member = new Member(id, address);
        return true;
    }

    /// <inheritdoc/>
    public override string ToString() => $"{NodeId}:{RaftAddress}";
}

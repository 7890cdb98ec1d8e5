using System.Net;

namespace Vectron.PlacementDriver.Shared.Health;

/// <summary>Compares addresses by their text, without resolving them.</summary>
internal static class AddressText
{
    /// <summary>
    /// Returns the normalized host of a host:port address. Names are converted to lower case and lose any trailing dot.
    /// IP addresses are converted to their shortest form.
    /// </summary>
    public static string GetNormalizedHost(string address)
    {
        var host = AddressParser.Split(address).Host.TrimEnd('.').ToLowerInvariant();
        if (IPAddress.TryParse(host, out var ip))
        {
            return ip.IsIPv4MappedToIPv6 ? ip.MapToIPv4().ToString() : ip.ToString();
        }

        return host == "localhost" ? IPAddress.Loopback.ToString() : host;
    }

    /// <summary>Whether an address is a loopback address.</summary>
    public static bool IsLoopback(string address) => IPAddress.TryParse(GetNormalizedHost(address), out var ip) && IPAddress.IsLoopback(ip);

    /// <summary>Finds the items that have the same address after normalization.</summary>
    /// <returns>Each group of two or more items, with a string that lists the ways their address is written.</returns>
    public static IEnumerable<(T[] Items, string Address)> FindDuplicates<T>(IEnumerable<T> items, Func<T, string> getAddress) => items
        .GroupBy(item => (GetNormalizedHost(getAddress(item)), AddressParser.Split(getAddress(item)).Port))
        .Where(group => group.Count() > 1)
        .Select(group => (group.ToArray(), string.Join(", also written as ", group.Select(getAddress).Distinct(StringComparer.Ordinal))));
}

using System.Net;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Health.Nodes;

/// <summary>Compares addresses by their text, without resolving them.</summary>
public static class AddressText
{
    /// <summary>
    /// Returns the normalized host of a host:port address. Names are converted to lower case and lose any trailing dot.
    /// IP addresses are converted to their shortest form, and "localhost" becomes 127.0.0.1.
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
    internal static bool IsLoopback(string address)
    {
        var host = GetNormalizedHost(address);
        return IPAddress.TryParse(host, out var ip) && IPAddress.IsLoopback(ip);
    }

    /// <summary>Finds the items that have the same address after normalization.</summary>
    /// <returns>Each group of two or more items, with a string that lists the ways their address is written.</returns>
    internal static IEnumerable<(T[] Items, string Address)> FindDuplicates<T>(
        IEnumerable<T> items, Func<T, string> getAddress)
    {
        var itemsByAddress = items.GroupBy(item => Normalize(getAddress(item)));
        foreach (var duplicates in itemsByAddress.Where(group => group.Count() > 1))
        {
            var spellings = duplicates.Select(getAddress).Distinct(StringComparer.Ordinal);
            yield return (Items: duplicates.ToArray(), Address: string.Join(", also written as ", spellings));
        }
    }

    private static (string Host, int Port) Normalize(string address) =>
        (GetNormalizedHost(address), AddressParser.Split(address).Port);
}

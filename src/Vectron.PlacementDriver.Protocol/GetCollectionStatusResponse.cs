using Google.Protobuf;

namespace Vectron.PlacementDriver.Protocol.V1;

public sealed partial class GetCollectionStatusResponse
{
    /// <summary>
    /// Serializes this message once, and returns a message that produces the same bytes by merely copying them. The
    /// result holds the bytes as unknown fields, so its properties are empty: use it only as a server's response.
    /// </summary>
    public GetCollectionStatusResponse Preserialize()
    {
        const uint EndOfInput = 0;
        var message = new GetCollectionStatusResponse();
        using var input = new CodedInputStream(this.ToByteArray());
        while (input.ReadTag() != EndOfInput)
        {
            message._unknownFields = UnknownFieldSet.MergeFieldFrom(message._unknownFields, input);
        }

        return message;
    }
}

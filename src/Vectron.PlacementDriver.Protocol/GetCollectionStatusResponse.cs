using Google.Protobuf;

namespace Vectron.PlacementDriver.Protocol.V1;

public sealed partial class GetCollectionStatusResponse
{
    /// <summary>
    /// Creates a message that is sent as the same bytes as this one, but at the cost of a copy. It holds the serialized
    /// fields as unknown fields, so its properties are empty: use it only as a server's response.
    /// </summary>
    public GetCollectionStatusResponse Preserialize()
    {
        var message = new GetCollectionStatusResponse();
        using var input = new CodedInputStream(this.ToByteArray());
        while (input.ReadTag() != 0)
        {
            message._unknownFields = UnknownFieldSet.MergeFieldFrom(message._unknownFields, input);
        }

        return message;
    }
}

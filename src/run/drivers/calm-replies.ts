import { classifyReply, interpretClass, type ReplyMeaning } from '../../../checkers/evidence/calls/classify-reply.js';
import { isFinalAnswerCode } from '../../history/error-codes.js';
import type { Header } from '../../history/header.js';
import { isUpdateIn } from '../../history/updates.js';
import type { OperationCompletion, OperationRequest } from '../../system/clients/session.js';

export interface ProbeResult {
  meaning: ReplyMeaning;
  /** The system file declares it a normal answer. */
  isDeclaredRefusal?: boolean;
  /** A node that has served such requests should do so again. */
  mayBeLapse?: boolean;
}

export type ProbeInterpreter = (request: OperationRequest, completion: OperationCompletion) => ProbeResult;

/** A calm phase reads a reply as the obligations will, so that it waits for exactly what they require. */
export function createProbeInterpreter(header: Header): ProbeInterpreter {
  return ({ name }, { errorCode, reply }) => {
    if (isFinalAnswerCode(errorCode)) return { meaning: 'answer' };
    const found = classifyReply(header.spec, name, reply ?? {});
    const meaning = interpretClass(header, found, reply);
    const isWithheld = found.cause === 'denied' || (found.cause === 'own' && !isUpdateIn(header.spec, { do: name }));
    return {
      meaning,
      isDeclaredRefusal: found.isDeclared === true && found.class === 'refused',
      mayBeLapse: found.class !== 'redirected' && (meaning !== 'answer' || isWithheld),
    };
  };
}

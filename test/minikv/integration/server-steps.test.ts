/** Our code and the checks agree at each checkpoint of stages 1 to 4. */
import { testCheckpoints } from './checkpoints.ts'

testCheckpoints(1, 2, 3, 4)
